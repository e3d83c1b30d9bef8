import { AT_MOST_A_MINORITY, defineNodeFault } from "../node-faults/define-node-fault.ts";

export const diskFull = defineNodeFault({
  name: "disk-full",
  summary: "Fills the disks of nodes.",
  targets: AT_MOST_A_MINORITY,
  canCrashNodes: true,
  draw: () => ({ kind: "disk-full" }),
  describe: () => "disk full",
});
