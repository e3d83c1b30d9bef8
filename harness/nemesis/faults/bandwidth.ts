import { defineNodeFault } from "../node-faults/define-node-fault.ts";

export const bandwidth = defineNodeFault({
  name: "bandwidth",
  summary: "Limits the bandwidth between nodes.",
  onlyDegrades: true,
  draw: (isMinority, random) => ({
    kind: "bandwidth",
    kbitPerSecond: random.between(isMinority ? 50 : 300, 1_000),
  }),
  describe: ({ kbitPerSecond }) => `${kbitPerSecond} kbit/s`,
});
