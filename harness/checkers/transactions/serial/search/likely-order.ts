import type { OrderGraph } from "../order-graph.ts";

/**
 * By vertex, its position in a topological order that stays close to completion order, and so is likely close to the
 * commit order.
 * @param endedAt the completion index of each transaction.
 */
export function likelyOrder(graph: OrderGraph, endedAt: Float64Array): Int32Array {
  const { vertexCount } = graph;
  const before: number[][] = Array.from({ length: vertexCount }, () => []);
  for (const edge of graph.edges)
    graph.forEachStep(edge, (from, to) => (before[to] as number[]).push(from));
  const end = (vertex: number) => endedAt[graph.transactionOf(vertex)] as number;
  const positions = new Int32Array(vertexCount).fill(-1);
  let next = 0;
  const byEnd = (a: number, b: number) => (end(a) === end(b) ? a - b : end(a) - end(b));
  for (const last of [...before.keys()].sort(byEnd)) {
    const path = [last];
    while (path.length > 0) {
      const vertex = path.at(-1) as number;
      const earlier = positions[vertex] === -1 ? before[vertex]?.pop() : undefined;
      if (earlier !== undefined) {
        if (positions[earlier] === -1) path.push(earlier);
        continue;
      }
      if (positions[vertex] === -1) positions[vertex] = next++;
      path.pop();
    }
  }
  return positions;
}
