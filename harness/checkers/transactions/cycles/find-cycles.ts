import { bitOf, type Edge, type Graph, PROCESS, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import { CYCLE_NAMES, type CycleName, classify, shapeOf } from "./classify.ts";
import { componentsOf } from "./components.ts";
import { originalEdges, withoutAdjacentReads } from "./product.ts";
import { searchCycles } from "./search.ts";

/** A cycle of transactions: each comes before the next, and the last before the first. */
export interface Cycle {
  readonly name: CycleName;
  readonly edges: readonly Edge[];
}

/** After finding this many distinct shapes, a search looks only for shorter cycles. */
const MAX_SHAPES = 8;

const WRITES = bitOf(WW);
const DEPENDENCIES = WRITES | bitOf(WR);
const LEVELS = [0, bitOf(PROCESS), bitOf(REALTIME)] as const;

/**
 * Finds cycles of distinct shapes. Each family is searched three times: with data dependencies only, with process
 * order, and with real-time order. Each search keeps a shortest cycle and some longer ones. No omitted cycle would rule
 * out more models.
 * @param isOmission whether an rw edge exists only because a predicate read omitted a row.
 */
export function findCycles(graph: Graph, isOmission?: (edge: Edge) => boolean): readonly Cycle[] {
  const everything = DEPENDENCIES | bitOf(RW) | bitOf(PROCESS) | bitOf(REALTIME);
  if (isAcyclic(graph, everything)) return [];
  const found = new Map<string, Cycle>();
  for (const extra of LEVELS) searchLevel(graph, extra, found);
  const cycles = [...found.values()].sort(
    (left, right) =>
      CYCLE_NAMES.indexOf(left.name) - CYCLE_NAMES.indexOf(right.name) ||
      left.edges.length - right.edges.length,
  );
  return cycles.map(({ edges }) => {
    const kinds = edges.map(({ at }) => graph.kinds[at] as number);
    const hasPredicate = edges.some((edge, at) => kinds[at] === RW && isOmission?.(edge));
    return { name: classify(kinds, hasPredicate), edges };
  });
}

function searchLevel(graph: Graph, extra: number, found: Map<string, Cycle>): void {
  const before = DEPENDENCIES | extra;
  const all = before | bitOf(RW);
  if (isAcyclic(graph, all)) return;
  const keep = collector(graph, found);
  const closingWrites = extra === 0 ? WRITES : extra;
  searchCycles(graph, { closing: closingWrites, path: WRITES | extra }, keep());
  searchCycles(graph, { closing: bitOf(WR), path: before }, keep());
  searchCycles(graph, { closing: bitOf(RW), path: before }, keep());
  const product = withoutAdjacentReads(graph, all);
  const keepOriginal = keep();
  searchCycles(product, { closing: bitOf(RW), path: all }, (cycle) =>
    keepOriginal(originalEdges(product, cycle)),
  );
  searchCycles(graph, { closing: bitOf(RW), path: all }, keep());
}

function collector(
  graph: Graph,
  found: Map<string, Cycle>,
): () => (edges: readonly Edge[]) => boolean {
  return () => {
    const shapes = new Set<string>();
    return (edges) => {
      const kinds = edges.map(({ at }) => graph.kinds[at] as number);
      const shape = shapeOf(kinds);
      if (!found.has(shape)) found.set(shape, { name: classify(kinds), edges });
      shapes.add(shape);
      return shapes.size >= MAX_SHAPES;
    };
  };
}

function isAcyclic(graph: Graph, kinds: number): boolean {
  const components = componentsOf(graph, kinds);
  const seen = new Uint8Array(graph.vertexCount);
  for (const component of components) {
    if (seen[component] === 1) return false;
    seen[component] = 1;
  }
  return true;
}
