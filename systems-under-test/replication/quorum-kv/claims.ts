import type { ConsistencyModel } from "../../../harness/core/verdicts/consistency.ts";
import type { Claim } from "../../../harness/system/system.ts";
import { DEFAULT_TOLERATED_FAULTS } from "../../kit/program-system.ts";
import { isStrict, type QuorumSettings } from "./settings.ts";

/** The guarantee that theory predicts for these settings. README.md explains each case. */
export function claimOf(settings: QuorumSettings, workload?: string): Claim {
  return {
    models: modelsOf(settings, workload === "ranges"),
    tolerates: DEFAULT_TOLERATED_FAULTS.filter((fault) => isTolerated(fault, settings)),
    assumptions: `Synced data is never lost. ${assumptionsOf(settings)}`,
  };
}

function modelsOf(settings: QuorumSettings, hasDeletes: boolean): readonly ConsistencyModel[] {
  const { conflict, value } = settings;
  const eventual = convergesByItself(settings) ? (["convergence"] as const) : [];
  if (value === "register" && conflict === "abd") return ["linearizable", ...eventual];
  // A delete lasts only as long as its tombstone.
  if (hasDeletes && settings.tombstoneMs > 0) return eventual;
  if (value === "register" && conflict === "lww-hlc" && isStrict(settings))
    return ["regular", "no-lost-writes", ...eventual];
  if (value === "register" && conflict !== "siblings") return eventual;
  if (value === "lww-register")
    return isStrict(settings) ? ["no-lost-writes", ...eventual] : eventual;
  return ["no-lost-writes", ...eventual];
}

/** Whether replicas converge without being read. */
function convergesByItself({ antiEntropyMs }: QuorumSettings): boolean {
  return antiEntropyMs > 0;
}

/** During a membership change, read and write quorums can come from different member lists and not intersect. */
function isTolerated(fault: string, settings: QuorumSettings): boolean {
  if (fault !== "membership") return true;
  const { conflict, hintMs, value } = settings;
  return hintMs > 0 && (value !== "register" || conflict === "siblings");
}

function assumptionsOf(settings: QuorumSettings): string {
  const { conflict, n, r, tombstoneMs, value, w } = settings;
  const isLww = value === "lww-register" || conflict.startsWith("lww");
  return [
    "Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, delayed, duplicated and reordered.",
    `A read needs ${r} and a write needs ${w} of a key's ${n} replicas.`,
    ...(isLww && tombstoneMs > 0
      ? [`Deleted data can reappear if a node is partitioned for longer than ${tombstoneMs} ms.`]
      : []),
    ...(settings.sloppy
      ? ["Writes accepted by fallback nodes may not be visible until hinted handoff delivers them."]
      : []),
  ].join(" ");
}
