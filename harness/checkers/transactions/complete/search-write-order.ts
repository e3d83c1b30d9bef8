import { graphOf, NO_DETAIL, WW } from "../graph/graph.ts";
import { processEdges, realtimeEdges } from "../graph/time-edges.ts";
import { NO_WRITE } from "../input/transaction-history.ts";
import {
  type Dependencies,
  type Dependency,
  knownDependencies,
  WriteOrder,
} from "./dependencies.ts";
import { anyCycle, type FoundCycle, forbiddenCycle } from "./forbidden-cycles.ts";
import { missedWrite } from "./missed-writes.ts";
import type { Rule } from "./rules.ts";
import type { WorkBudget } from "./work-budget.ts";

/** Forbidden cycles, of which every order of the writes has at least one. */
export interface Refutation {
  readonly cycles: readonly (readonly Dependency[])[];
  /** The assumptions of the caller that the cycles depend on. */
  readonly blamed: ReadonlySet<Dependency>;
}

/** The recursion must fit on the stack. */
const MOST_ASSUMPTIONS = 1_000;
/** With more operations than this, the budget covers too few attempts for backtracking to succeed. */
const MOST_OPERATIONS_TO_BACKTRACK = 100_000;
/** The cost of sorting and checking one edge or operation, in steps of a {@link WorkBudget}. */
export const STEPS_PER_EDGE = 4;

/**
 * Searches for an order of the writes that satisfies a rule. It starts with the order in which the transactions completed. If
 * that order has a forbidden cycle, a valid order must reverse one of the pairs of writers that the cycle assumes, so the search
 * tries each of them, with conflict-directed backjumping (Prosser 1993). A cycle that assumes nothing ends the search at once.
 */
export function searchWriteOrder(
  dependencies: Dependencies,
  rule: Rule,
  budget: WorkBudget,
): true | "unknown" | Refutation {
  const { committed, history } = dependencies;
  const known = knownDependencies(dependencies);
  const time = "cycles" in rule ? rule.time : undefined;
  const addTime = (from: number, to: number, kind: number) => {
    if (committed[from] === 1 && committed[to] === 1) known.push({ from, to, kind, op: NO_WRITE });
  };
  if (time !== undefined) processEdges(history)(addTime);
  if (time === "realtime") realtimeEdges(history)(addTime);
  const { completedAt } = history;
  const byCompletion = [...committed.keys()].sort(
    (a, b) => (completedAt[a] as number) - (completedAt[b] as number) || a - b,
  );

  const cycleGiven = (assumed: readonly Dependency[]): FoundCycle => {
    const edges = known.concat(assumed);
    const cost = STEPS_PER_EDGE * (edges.length + history.opKinds.length);
    const most = history.opKinds.length > MOST_OPERATIONS_TO_BACKTRACK ? 0 : MOST_ASSUMPTIONS;
    if (assumed.length > most || !budget.spend(cost)) return "unknown";
    const positions = positionsOf(byCompletion, edges);
    if (positions === null) return anyCycle(committed.length, edges);
    const order = new WriteOrder(dependencies, positions);
    return "cycles" in rule
      ? forbiddenCycle(order, known, rule, budget)
      : missedWrite(order, rule, budget);
  };

  const search = (assumed: readonly Dependency[]): true | "unknown" | Refutation => {
    const cycle = cycleGiven(assumed);
    if (cycle === null) return true;
    if (cycle === "unknown") return cycle;
    const cycles = [cycle];
    const blamed = new Set<Dependency>();
    for (const { assumes, op } of cycle) {
      if (assumes === undefined) continue;
      const [first, second] = assumes;
      const earlier = assumed.find(({ from, to }) => from === first && to === second);
      if (earlier !== undefined) {
        blamed.add(earlier);
        continue;
      }
      const reversed: Dependency = {
        from: second,
        to: first,
        kind: WW,
        op,
        assumes: [second, first],
      };
      const result = search([...assumed, reversed]);
      if (typeof result !== "object" || !result.blamed.has(reversed)) return result;
      for (const each of result.cycles) cycles.push(each);
      for (const each of result.blamed) if (each !== reversed) blamed.add(each);
    }
    return { cycles, blamed };
  };
  return search([]);
}

/** By transaction, its position in an order that follows the edges and otherwise stays close to `preferred`. Null: a cycle. */
function positionsOf(
  preferred: readonly number[],
  edges: readonly Dependency[],
): Int32Array | null {
  const { starts, targets } = graphOf(preferred.length, [
    (add) => {
      for (const { from, kind, to } of edges) add(to, from, kind, NO_DETAIL);
    },
  ]);
  const [UNSEEN, ON_PATH] = [-1, -2];
  const positions = new Int32Array(preferred.length).fill(UNSEEN);
  const nextEdge = starts.slice();
  let placed = 0;
  for (const start of preferred) {
    if (positions[start] !== UNSEEN) continue;
    const path = [start];
    for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
      positions[last] = ON_PATH;
      const at = nextEdge[last] as number;
      if (at === starts[last + 1]) {
        positions[last] = placed++;
        path.pop();
        continue;
      }
      nextEdge[last] = at + 1;
      const earlier = targets[at] as number;
      if (positions[earlier] === ON_PATH) return null;
      if (positions[earlier] === UNSEEN) path.push(earlier);
    }
  }
  return positions;
}
