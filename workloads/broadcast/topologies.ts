import type { NodeId } from "../../harness/core/ids.ts";
import type { TopologyName } from "../../harness/core/plans/topology.ts";

type Topology = Readonly<Record<NodeId, readonly NodeId[]>>;

/** The neighbors of each node, exactly as in Maelstrom. */
export function topologyOf(name: TopologyName, nodes: readonly NodeId[]): Topology {
  // Maelstrom's line topology is empty for a single node.
  if (name === "line" && nodes.length < 2) return {};
  return Object.fromEntries(
    nodes.map((node, at) => [
      node,
      neighborsOf(name, at, nodes.length).flatMap((place) => nodes[place] ?? []),
    ]),
  );
}

/** Node indexes. Some may be out of range. */
function neighborsOf(name: TopologyName, at: number, count: number): readonly number[] {
  switch (name) {
    case "total":
      return Array.from({ length: count }, (_, place) => place).filter((place) => place !== at);
    case "line":
      return [at - 1, at + 1].filter((place) => place >= 0);
    case "grid":
      return inGrid(at, Math.ceil(Math.sqrt(count)));
    case "tree":
    case "tree2":
      return inTree(at, 2);
    case "tree3":
      return inTree(at, 3);
    case "tree4":
      return inTree(at, 4);
  }
}

function inGrid(at: number, side: number): readonly number[] {
  const column = at % side;
  return [
    at + side,
    ...(at >= side ? [at - side] : []),
    ...(column < side - 1 ? [at + 1] : []),
    ...(column > 0 ? [at - 1] : []),
  ];
}

function inTree(at: number, branches: number): readonly number[] {
  const children = Array.from({ length: branches }, (_, nth) => branches * at + nth + 1);
  return at === 0 ? children : [Math.floor((at - 1) / branches), ...children];
}
