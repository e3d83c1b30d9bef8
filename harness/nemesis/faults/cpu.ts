import { defineNodeFault } from "../node-faults/define-node-fault.ts";

export const cpu = defineNodeFault({
  name: "cpu",
  summary: "Limits nodes to a small fraction of a CPU core.",
  onlyDegrades: true,
  draw: (isMinority, random) => ({ kind: "cpu", percent: random.between(isMinority ? 5 : 15, 30) }),
  describe: ({ percent }) => `at most ${percent} % of a core`,
});
