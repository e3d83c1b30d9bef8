import { bitOf, type Edge, type EdgeSource, type Graph, graphOf, RW } from "../graph/graph.ts";
import { componentsOf } from "./components.ts";

/**
 * A product graph with no two consecutive rw edges, so its cycles are the closed walks that snapshot isolation forbids.
 * Vertex `v` becomes `2v + 1`, reached by rw edges, and `2v`, reached by all others. Edge details are edge indexes in
 * `graph`.
 */
export function withoutAdjacentReads(graph: Graph, kinds: number): Graph {
  const components = componentsOf(graph, kinds);
  const product: EdgeSource = (add) => {
    for (let from = 0; from < graph.vertexCount; from++) {
      const end = graph.starts[from + 1] as number;
      for (let at = graph.starts[from] as number; at < end; at++) {
        const to = graph.targets[at] as number;
        const kind = graph.kinds[at] as number;
        if (components[from] !== components[to] || (kinds & bitOf(kind)) === 0) continue;
        add(2 * from, kind === RW ? 2 * to + 1 : 2 * to, kind, at);
        if (kind !== RW) add(2 * from + 1, 2 * to, kind, at);
      }
    }
  };
  return graphOf(2 * graph.vertexCount, [product]);
}

/** Maps edges of a product graph back to the original graph. */
export function originalEdges(product: Graph, edges: readonly Edge[]): readonly Edge[] {
  return edges.map(({ at, from }) => {
    return { from: Math.floor(from / 2), at: product.details[at] as number };
  });
}
