import { Graph } from "./graph.ts";
import type { Successors } from "./topological.ts";

/** Default number of nodes from which to search for a cycle. The shortest cycle found is kept. */
const MOST_STARTS = 50;

/**
 * A short cycle among the marked nodes, in path order, or null. It ignores edge kinds and may not be the shortest:
 * `transactions/cycles/search.ts` handles both.
 * @param mostStarts the number of nodes to search from. More starts find shorter cycles but take longer.
 */
export function shortCycle(
  graph: Successors,
  marked: Uint8Array,
  mostStarts = MOST_STARTS,
): readonly number[] | null {
  const core = coreOf(graph, marked);
  let shortest: readonly number[] | null = null;
  for (const start of startsIn(graph, core, mostStarts)) {
    const cycle = shortestPath(graph, start, start, (to) => core[to] === 1);
    if (cycle === null) continue;
    if (shortest === null || cycle.length < shortest.length) shortest = cycle;
    if (shortest.length === 2) break;
  }
  return shortest?.slice(0, -1) ?? null;
}

/** A shortest path of at least one edge, both ends included, or null. */
export function shortestPath(
  graph: Successors,
  from: number,
  to: number,
  mayVisit: (node: number) => boolean,
): readonly number[] | null {
  const cameFrom = new Map<number, number>();
  const queue = [from];
  for (const node of queue) {
    let isFound = false;
    graph.forEach(node, (next) => {
      if (cameFrom.has(next) || !mayVisit(next)) return;
      cameFrom.set(next, node);
      queue.push(next);
      isFound ||= next === to;
    });
    if (isFound) return pathTo(to, from, cameFrom);
  }
  return null;
}

function pathTo(
  to: number,
  from: number,
  cameFrom: ReadonlyMap<number, number>,
): readonly number[] {
  const path = [to];
  let node = cameFrom.get(to) as number;
  for (; node !== from; node = cameFrom.get(node) as number) path.push(node);
  return [...path, from].reverse();
}

/** The marked nodes that can reach a cycle. Nodes that are only downstream of cycles are removed. */
function coreOf(graph: Successors, marked: Uint8Array): Uint8Array {
  const core = Uint8Array.from(marked);
  const exits = new Int32Array(graph.nodeCount);
  const sources = new Graph(graph.nodeCount);
  const ends: number[] = [];
  for (let node = 0; node < graph.nodeCount; node++) {
    if (marked[node] !== 1) continue;
    graph.forEach(node, (to) => {
      if (marked[to] !== 1) return;
      exits[node] = (exits[node] as number) + 1;
      sources.add(to, node);
    });
    if (exits[node] === 0) ends.push(node);
  }
  for (let end = ends.pop(); end !== undefined; end = ends.pop()) {
    core[end] = 0;
    sources.forEach(end, (source) => {
      exits[source] = (exits[source] as number) - 1;
      if (exits[source] === 0) ends.push(source);
    });
  }
  return core;
}

/** Start nodes for the search: the nodes of one cycle first, then other nodes that may be on a cycle. */
function startsIn(graph: Successors, core: Uint8Array, most: number): readonly number[] {
  const starts = new Set(anyCycle(graph, core));
  for (let node = 0; node < core.length && starts.size < most; node++)
    if (core[node] === 1) starts.add(node);
  return [...starts].slice(0, most);
}

/** Follows edges until a node repeats. Every core node has a successor in the core. */
function anyCycle(graph: Successors, core: Uint8Array): readonly number[] {
  const walked = new Map<number, number>();
  const path: number[] = [];
  for (let at = core.indexOf(1); at !== -1; at = nextIn(graph, core, at)) {
    const before = walked.get(at);
    if (before !== undefined) return path.slice(before);
    walked.set(at, path.push(at) - 1);
  }
  return [];
}

function nextIn(graph: Successors, core: Uint8Array, from: number): number {
  let next = -1;
  graph.forEach(from, (to) => {
    if (next === -1 && core[to] === 1) next = to;
  });
  return next;
}
