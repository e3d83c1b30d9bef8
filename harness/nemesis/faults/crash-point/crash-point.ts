import { isSyncOrRename, ONLY_SYNCS_AND_RENAMES } from "../../../core/faults/io-sites.ts";
import { lostDataText } from "../../../core/faults/lost-data.ts";
import { unknownName } from "../../../core/unknown-name.ts";
import { type Json, membersOf } from "../../../core/values/json.ts";
import type { Fault } from "../../fault.ts";
import { KILLING_FAULT, type ProcessFault, processFault } from "../../processes/process-fault.ts";
import { CrashNemesis, NEEDS_IO_SITES } from "./crash-nemesis.ts";
import { crashOptionsSchema, reachedSchema } from "./crash-options.ts";

const CRASH: ProcessFault = {
  ...KILLING_FAULT,
  name: "crash-point",
  summary:
    "Stops servers just before or after a call that changes the disk, and cuts their power there.",
  stop: "restart-after-crash-point",
  injectedLabel: "crashed",
  isCrash: true,
  canHit: ["running"],
  over: [],
  waitsForNode: true,
  options: crashOptionsSchema,
  checkOptions(
    { again, at, during, file, stall, with: others },
    { hasLeaders, ioSites, isSimulated, nodes, roles = {} },
  ) {
    const other = [at, again].find((it) => it && it !== "any" && !isSyncOrRename(it));
    if (isSimulated === false && other)
      return { problem: `${ONLY_SYNCS_AND_RENAMES}, and not ${other}`, hint: "Use --on sim." };
    const known = ["leader", "all", ...Object.keys(roles), ...nodes];
    const names = others?.split("+") ?? [];
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined)
      return {
        problem: `with cannot be '${unknown}'`,
        hint: unknownName("target", unknown, known).hint ?? "",
      };
    if (ioSites === false && (again ?? during ?? file ?? stall))
      return { problem: NEEDS_IO_SITES, hint: "Remove --no-io-sites." };
    if (hasLeaders === false && (during === "failover" || names.includes("leader")))
      return {
        problem: "the system does not report a leader",
        hint: "Define isLeader in the system.",
      };
    if (during === "failover" && names.includes("leader"))
      return { problem: "the next leader is not known during a failover", hint: "Use with=all." };
    return null;
  },
  // A stall gives the other threads time to acknowledge what is not on the disk yet.
  chooseOptions: ({ at }, stream, cluster) => ({
    ...(at === undefined &&
      cluster.ioSites?.() &&
      stream.chance(2, 3) && { stall: `${stream.between(100, 500)}ms` }),
    ...(at === undefined && cluster.isStepped && stream.chance(2, 3) && { again: "any" }),
  }),
  // This is for the nodes that go down with a target. `CrashNemesis` crashes the targets.
  inject: ({ processes }, node) => processes.kill(node),
  describe(evidence) {
    const second = crashText(membersOf(evidence).again);
    return second ? `${crashText(evidence)}; in its restart, ${second}` : crashText(evidence);
  },
};

export const crashPoint: ProcessFault & Fault = {
  ...processFault(CRASH),
  create: (context) => new CrashNemesis(CRASH, context),
};

function crashText(evidence: Json | undefined): string | null {
  const reached = reachedSchema.safeParse(evidence).data;
  if (reached === undefined) return null;
  const stall = reached.stallMs ? `, stalled for ${reached.stallMs} ms` : "";
  const loss = lostDataText(evidence);
  return `${reached.at.split("-")[0]} ${reached.call}${stall}${loss ? ` ${loss}` : ""}`;
}
