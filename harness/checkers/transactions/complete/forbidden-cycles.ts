import { shortCycle, shortestPath } from "../../graph/cycles.ts";
import { topological } from "../../graph/topological.ts";
import { componentsOf } from "../cycles/components.ts";
import { bitOf, type Graph, graphOf, NO_DETAIL, RW, WR, WW } from "../graph/graph.ts";
import { successorsOf } from "../graph/successors.ts";
import type { Dependency, WriteOrder } from "./dependencies.ts";
import type { CycleRule } from "./rules.ts";
import type { WorkBudget } from "./work-budget.ts";

/** A counterexample, `null` if there is none, or `"unknown"` if the budget ran out. */
export type FoundCycle = readonly Dependency[] | null | "unknown";

/** A short cycle is looked for from this many vertices. */
const STARTS = 3;

/**
 * A cycle that the rule forbids in this order of the writes.
 * @param known the edges that hold in every order, including the rule's process or real-time edges.
 */
export function forbiddenCycle(
  order: WriteOrder,
  known: readonly Dependency[],
  { cycles }: CycleRule,
  budget: WorkBudget,
): FoundCycle {
  if (cycles === "dependencies") return null;
  const edges = known.concat(orderedEdges(order));
  const count = order.positions.length;
  if (cycles === "all") return anyCycle(count, edges);
  if (cycles === "updates") return updateCycle(order, edges, budget);
  // Transaction t takes its snapshot at vertex 2t and commits at 2t + 1. Under prefix, writers need not see each other.
  const graph = graphOf(2 * count, [
    (add) => {
      for (let each = 0; each < count; each++) add(2 * each, 2 * each + 1, WW, NO_DETAIL);
      edges.forEach(({ from, kind, to }, at) => {
        if (kind === RW) add(2 * from, 2 * to + 1, kind, at);
        else add(2 * from + 1, 2 * to + (kind === WW && cycles === "prefix" ? 1 : 0), kind, at);
      });
    },
  ]);
  return cycleIn(graph, edges);
}

/** A short cycle of these edges, or null. */
export function anyCycle(
  count: number,
  edges: readonly Dependency[],
): readonly Dependency[] | null {
  return cycleIn(plainGraph(count, edges), edges);
}

function orderedEdges(order: WriteOrder): readonly Dependency[] {
  const { history, ordered, readFrom } = order.dependencies;
  const edges: Dependency[] = [];
  order.writers.forEach((writers, key) => {
    for (let at = (ordered[key]?.length ?? 0) + 1; at < writers.length; at++)
      edges.push(order.overwrite(key, writers[at - 1] as number, writers[at] as number));
  });
  for (let op = 0; op < readFrom.length; op++) {
    const missed = order.firstMissedBy(op);
    if (missed !== undefined && missed !== history.opTransactions[op])
      edges.push(order.miss(op, missed));
  }
  return edges;
}

function updateCycle(
  { positions, writers }: WriteOrder,
  edges: readonly Dependency[],
  budget: WorkBudget,
): FoundCycle {
  const isWriter = new Uint8Array(positions.length);
  for (const ofKey of writers) for (const writer of ofKey) isWriter[writer] = 1;
  const amongWriters = anyCycle(
    positions.length,
    edges.filter(({ from, to }) => isWriter[from] === 1 && isWriter[to] === 1),
  );
  if (amongWriters !== null) return amongWriters;
  const graph = plainGraph(positions.length, edges);
  const components = componentsOf(graph, bitOf(WW) | bitOf(WR) | bitOf(RW));
  for (let reader = 0; reader < positions.length; reader++) {
    if (isWriter[reader] === 1) continue;
    let steps = 0;
    const path = shortestPath(successorsOf(graph), reader, reader, (to) => {
      steps++;
      return to === reader || (isWriter[to] === 1 && components[to] === components[reader]);
    });
    if (path !== null) return edgesAlong(graph, edges, path);
    if (!budget.spend(steps)) return "unknown";
  }
  return null;
}

function plainGraph(count: number, edges: readonly Dependency[]): Graph {
  return graphOf(count, [
    (add) => {
      for (const [at, { from, kind, to }] of edges.entries()) add(from, to, kind, at);
    },
  ]);
}

function cycleIn(graph: Graph, edges: readonly Dependency[]): readonly Dependency[] | null {
  const sorted = topological(successorsOf(graph));
  if ("order" in sorted) return null;
  const cycle = shortCycle(successorsOf(graph), sorted.cyclic, STARTS) ?? [];
  return edgesAlong(graph, edges, [...cycle, ...cycle.slice(0, 1)]);
}

/** Of parallel edges it takes the first, and edges without assumptions were added first. */
function edgesAlong(
  { details, starts, targets }: Graph,
  edges: readonly Dependency[],
  path: readonly number[],
): readonly Dependency[] {
  return path.slice(1).flatMap((to, i) => {
    const at = targets.indexOf(to, starts[path[i] as number]);
    return edges[details[at] as number] ?? [];
  });
}
