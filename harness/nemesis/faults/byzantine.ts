import type { Fault } from "../fault.ts";
import { defineNodeFault, type NodeFaultType } from "../node-faults/define-node-fault.ts";

const BOUNDED: NodeFaultType<"byzantine"> = {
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
  ...defineNodeFault(BOUNDED),
  unbounded: defineNodeFault({
    ...BOUNDED,
    targets: ["majority"],
    maxNodesPerRun: (nodeCount) => Math.floor((nodeCount - 1) / 3) + 1,
  }),
};
