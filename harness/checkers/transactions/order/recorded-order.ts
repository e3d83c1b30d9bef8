import { graphOf, NO_DETAIL } from "../graph/graph.ts";
import { IntList } from "../input/int-list.ts";
import type { Constraints } from "./constraints.ts";
import type { Part } from "./part.ts";

/** By transaction: about when it started and when it completed. */
export interface Times {
  readonly begins: Float64Array;
  readonly ends: Float64Array;
}

/** The recorded times. Without real-time order, sessions are assumed to have run side by side at a steady pace. */
export function timesOf({ history, transactions }: Part): Times {
  const { completedAt, invokedAt, processes, source } = history;
  if (source.facts.hasRealTime)
    return {
      begins: Float64Array.from(transactions, (each) => invokedAt[each] as number),
      ends: Float64Array.from(transactions, (each) => completedAt[each] as number),
    };
  const lengths = new Map<number, number>();
  const places = Float64Array.from(transactions, (each) => {
    const place = (lengths.get(processes[each] as number) ?? 0) + 1;
    lengths.set(processes[each] as number, place);
    return place;
  });
  const ends = places.map(
    (place, at) => place / (lengths.get(processes[transactions[at] as number] as number) as number),
  );
  return { begins: ends, ends };
}

/**
 * The vertices in the order in which their transactions completed, except that each comes after its known predecessors. If the
 * known edges have a cycle, some of them point backward.
 */
export function recordedOrder(constraints: Constraints, { ends }: Times): Int32Array {
  const edges = new IntList(4 * constraints.part.accessCount);
  const count = constraints.known((from, to) => {
    edges.push(from);
    edges.push(to);
  });
  const { starts, targets } = graphOf(count, [
    (add) => {
      for (let at = 0; at < edges.length; at += 2)
        add(edges.at(at + 1), edges.at(at), 0, NO_DETAIL);
    },
  ]);
  const end = (vertex: number) =>
    Math.min(ends[constraints.transactionOf(vertex)] ?? Infinity, Number.MAX_VALUE);
  const preferred = Array.from({ length: count }, (_, vertex) => vertex);
  preferred.sort((a, b) => end(a) - end(b));
  const vertices = new Int32Array(count);
  const isSeen = new Uint8Array(count);
  const nextEdge = starts.slice();
  let placed = 0;
  for (const start of preferred) {
    const path = isSeen[start] === 1 ? [] : [start];
    for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
      isSeen[last] = 1;
      const at = nextEdge[last] as number;
      nextEdge[last] = at + 1;
      if (at === starts[last + 1]) vertices[placed++] = path.pop() as number;
      else if (isSeen[targets[at] as number] === 0) path.push(targets[at] as number);
    }
  }
  return vertices;
}
