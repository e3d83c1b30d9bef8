import { bitOf, type Edge, type Graph, isTime } from "../graph/graph.ts";
import { componentsOf } from "./components.ts";

/** After the first cycle is found, the search for longer cycles visits at most this many edges. */
const MORE_EDGES = 2_000_000;

/**
 * Finds cycles made of one edge of a kind in `closing` and a shortest path back over the kinds in `path`. `visit`
 * receives each cycle's edges in order; once it returns true, only shorter cycles follow. A shortest cycle is always
 * among those visited.
 *
 * Consecutive time edges (process or real-time order) count as one step. The order is transitive, and the graph omits
 * implied edges.
 */
export function searchCycles(
  graph: Graph,
  { closing, path }: { readonly closing: number; readonly path: number },
  visit: (cycle: readonly Edge[]) => boolean,
): void {
  const order = componentsOf(graph, path);
  const cyclic = (closing & ~path) === 0 ? order : componentsOf(graph, path | closing);
  const search = new PathSearch(graph, path, { order, cyclic });
  let hasEnough = false;
  let shortest = Infinity;
  for (let from = 0; from < graph.vertexCount; from++) {
    const end = graph.starts[from + 1] as number;
    for (let at = graph.starts[from] as number; at < end; at++) {
      if ((closing & bitOf(graph.kinds[at] as number)) === 0) continue;
      const mustBeShorter = hasEnough || (shortest < Infinity && search.edgesLeft <= 0);
      const limit = mustBeShorter ? shortest - 2 : Infinity;
      if (limit < 1) return;
      const back = search.shortest({ from, at }, limit);
      if (back === null) continue;
      if (shortest === Infinity) search.edgesLeft = MORE_EDGES;
      const cycle = withTimeInOneStep(graph, [{ from, at }, ...back]);
      shortest = Math.min(shortest, cycle.length);
      hasEnough = visit(cycle) || hasEnough;
    }
  }
}

/** Merges each run of time edges into one edge, from the source of the first to the target of the last. */
function withTimeInOneStep(graph: Graph, cycle: readonly Edge[]): readonly Edge[] {
  const isOfTime = (edge: Edge | undefined) =>
    edge !== undefined && isTime(graph.kinds[edge.at] as number);
  const begin = isOfTime(cycle.at(-1)) ? cycle.findIndex((edge) => !isOfTime(edge)) : 0;
  const edges: Edge[] = [];
  for (const edge of [...cycle.slice(begin), ...cycle.slice(0, begin)]) {
    const { from } = edge;
    const before = isOfTime(edge) && isOfTime(edges.at(-1)) ? edges.pop() : undefined;
    edges.push({ from: before?.from ?? from, at: edge.at });
  }
  return edges;
}

/** Strongly connected components over the path edges (`order`) and over all edges of a cycle (`cyclic`). */
interface Components {
  readonly order: Int32Array;
  readonly cyclic: Int32Array;
}

/**
 * Breadth-first search that skips vertices outside the target's component or topologically after the target. Each
 * vertex has two states: `2v + 1` means that a time edge reached it, so further time edges cost nothing.
 */
class PathSearch {
  edgesLeft = 0;
  readonly #graph: Graph;
  readonly #kinds: number;
  readonly #order: Int32Array;
  readonly #cyclic: Int32Array;
  readonly #seenIn: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Int32Array;
  readonly #depths: Int32Array;
  #searches = 0;

  constructor(graph: Graph, kinds: number, { cyclic, order }: Components) {
    this.#graph = graph;
    this.#kinds = kinds;
    this.#order = order;
    this.#cyclic = cyclic;
    this.#seenIn = new Int32Array(2 * graph.vertexCount);
    this.#cameFrom = new Int32Array(2 * graph.vertexCount);
    this.#cameBy = new Int32Array(2 * graph.vertexCount);
    this.#depths = new Int32Array(2 * graph.vertexCount);
  }

  /** A shortest path from an edge's target back to its source, of at most `limit` steps, or null. */
  shortest({ at: closing, from: target }: Edge, limit: number): readonly Edge[] | null {
    const { kinds, starts, targets } = this.#graph;
    const source = targets[closing] as number;
    const floor = this.#order[target] as number;
    const cycle = this.#cyclic[target];
    if (this.#cyclic[source] !== cycle || (this.#order[source] as number) < floor) return null;
    const search = ++this.#searches;
    const start = 2 * source + (isTime(kinds[closing] as number) ? 1 : 0);
    this.#seenIn[start] = search;
    this.#depths[start] = 0;
    let level = [start];
    for (let depth = 0; level.length > 0 && depth <= limit; depth++) {
      const next: number[] = [];
      // `level` grows during the loop, because zero-cost edges stay at the same depth.
      for (const state of level) {
        if ((this.#depths[state] as number) < depth) continue;
        const vertex = state >> 1;
        if (vertex === target) return this.#pathTo(start, state);
        const end = starts[vertex + 1] as number;
        const begin = starts[vertex] as number;
        this.edgesLeft -= end - begin;
        for (let at = begin; at < end; at++) {
          const to = targets[at] as number;
          const kind = kinds[at] as number;
          const reached = 2 * to + (isTime(kind) ? 1 : 0);
          const isFree = isTime(kind) && (state & 1) === 1;
          const steps = isFree ? depth : depth + 1;
          if (this.#seenIn[reached] === search && (this.#depths[reached] as number) <= steps)
            continue;
          if (this.#cyclic[to] !== cycle || (this.#order[to] as number) < floor) continue;
          if ((this.#kinds & bitOf(kind)) === 0) continue;
          this.#seenIn[reached] = search;
          this.#depths[reached] = steps;
          this.#cameFrom[reached] = state;
          this.#cameBy[reached] = at;
          (isFree ? level : next).push(reached);
        }
      }
      level = next;
    }
    return null;
  }

  #pathTo(start: number, end: number): readonly Edge[] {
    const path: Edge[] = [];
    for (let state = end; state !== start; ) {
      const before = this.#cameFrom[state] as number;
      path.push({ from: before >> 1, at: this.#cameBy[state] as number });
      state = before;
    }
    return path.reverse();
  }
}
