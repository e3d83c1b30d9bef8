import { type DisturbanceFault, disturbanceFault } from "../disturbances/disturbance-fault.ts";
import type { Fault } from "../fault.ts";

const BOUNDED: DisturbanceFault<"byzantine"> = {
  name: "byzantine",
  summary: "Replaces up to f of 3f + 1 nodes with a Byzantine implementation.",
  targets: ["one", "minority"],
  canCrashNodes: true,
  maxNodesPerRun: (nodeCount) => Math.floor((nodeCount - 1) / 3),
  draw: () => ({ kind: "byzantine" }),
  describe: () => "Byzantine",
};

/** A Byzantine node's signed messages outlive the fault, so a run always uses the same nodes. Unbounded: f + 1. */
export const byzantine: Fault<"byzantine"> = {
  ...disturbanceFault(BOUNDED),
  unbounded: disturbanceFault({
    ...BOUNDED,
    targets: ["majority"],
    maxNodesPerRun: (nodeCount) => Math.floor((nodeCount - 1) / 3) + 1,
  }),
};
