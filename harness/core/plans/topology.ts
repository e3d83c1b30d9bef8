/** Maelstrom's topologies. The number is the children per node, and `tree` means `tree2`. */
export const TOPOLOGY_NAMES = ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"] as const;
export type TopologyName = (typeof TOPOLOGY_NAMES)[number];
