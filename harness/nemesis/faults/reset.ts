import { defineNodeFault, NOT_ALL } from "../node-faults/define-node-fault.ts";

export const reset = defineNodeFault({
  name: "reset",
  summary: "Resets connections between nodes and refuses new ones.",
  targets: NOT_ALL,
  draw: () => ({ kind: "reset" }),
  describe: () => "connections reset",
});
