import { AT_MOST_A_MINORITY, disturbanceFault } from "../disturbances/disturbance-fault.ts";

export const diskFull = disturbanceFault({
  name: "disk-full",
  summary: "Fills the disks of nodes.",
  targets: AT_MOST_A_MINORITY,
  canCrashNodes: true,
  draw: () => ({ kind: "disk-full" }),
  describe: () => "disk full",
});
