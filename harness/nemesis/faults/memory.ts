import { AT_MOST_A_MINORITY, defineNodeFault } from "../node-faults/define-node-fault.ts";

export const memory = defineNodeFault({
  name: "memory",
  summary: "Limits the memory of nodes until the kernel kills them, then restarts them.",
  targets: AT_MOST_A_MINORITY,
  canCrashNodes: true,
  // An idle Node.js process has about 18 MB that cannot be reclaimed, and needs more under load.
  draw: (_, random) => ({ kind: "memory", megabytes: random.between(16, 40) }),
  describe: ({ megabytes }) => `${megabytes} MB of memory`,
});
