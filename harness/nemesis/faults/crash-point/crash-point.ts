import { z } from "zod";
import { unknownName } from "../../../core/unknown-name.ts";
import type { Fault } from "../../fault.ts";
import { KILLING_FAULT, type ProcessFault, processFault } from "../../processes/process-fault.ts";
import { CrashNemesis, NEEDS_IO_SITES } from "./crash-nemesis.ts";
import { crashOptionsSchema } from "./crash-options.ts";

const reachedSchema = z.object({
  at: z.string(),
  call: z.string(),
  stallMs: z.number().optional(),
});

const CRASH: ProcessFault = {
  ...KILLING_FAULT,
  name: "crash-point",
  summary: "Stops servers just before or after an fsync or a rename, and cuts their power there.",
  stop: "restart-after-crash-point",
  injectedLabel: "crashed",
  isCrash: true,
  canHit: ["running"],
  over: [],
  waitsForNode: true,
  options: crashOptionsSchema,
  checkOptions({ during, file, stall, with: others }, { hasLeaders, ioSites, nodes, roles = {} }) {
    const known = ["leader", "all", ...Object.keys(roles), ...nodes];
    const names = others?.split("+") ?? [];
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined)
      return {
        problem: `with cannot be '${unknown}'`,
        hint: unknownName("target", unknown, known).hint ?? "",
      };
    if (ioSites === false && (during ?? file ?? stall))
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
  chooseOptions: ({ at }, stream, cluster) =>
    at === undefined && cluster.ioSites?.() && stream.chance(2, 3)
      ? { stall: `${stream.between(100, 500)}ms` }
      : {},
  // This is for the nodes that go down with a target. `CrashNemesis` crashes the targets.
  inject: ({ processes }, node) => processes.kill(node),
  describe(evidence) {
    const reached = reachedSchema.safeParse(evidence).data;
    const stall = reached?.stallMs ? `, stalled for ${reached.stallMs} ms` : "";
    return reached ? `${reached.at.split("-")[0]} ${reached.call}${stall}` : null;
  },
};

export const crashPoint: ProcessFault & Fault = {
  ...processFault(CRASH),
  create: (context) => new CrashNemesis(CRASH, context),
};
