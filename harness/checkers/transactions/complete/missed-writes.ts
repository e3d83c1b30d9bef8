import { WR } from "../graph/graph.ts";
import { NO_WRITE } from "../input/transaction-history.ts";
import { type Dependency, type WriteOrder, writeOf } from "./dependencies.ts";
import type { FoundCycle } from "./forbidden-cycles.ts";
import type { VisibilityRule } from "./rules.ts";
import type { WorkBudget } from "./work-budget.ts";

/** A read that missed a write of a visible transaction, as a cycle: the rw edge, then the edges that make the writer visible. */
export function missedWrite(
  order: WriteOrder,
  rule: VisibilityRule,
  budget: WorkBudget,
): FoundCycle {
  const {
    dependencies: { history },
    positions,
  } = order;
  for (let read = 0; read < history.opKinds.length; read++) {
    const missed = order.firstMissedBy(read);
    if (missed === undefined) continue;
    // Visibility follows the order, so only transactions between the missed writer and the reader matter.
    const floor = positions[missed] as number;
    if (floor >= (positions[history.opTransactions[read] as number] as number)) continue;
    const found = searchVisible(order, rule, { read, floor }, budget);
    if (found !== null) return found;
  }
  return null;
}

function searchVisible(
  order: WriteOrder,
  rule: VisibilityRule,
  { floor, read }: { readonly read: number; readonly floor: number },
  budget: WorkBudget,
): FoundCycle {
  const { history } = order.dependencies;
  const { firstOps, opKeys, opTransactions } = history;
  const [reader, key] = [opTransactions[read] as number, opKeys[read] as number];
  const isInScope = (op: number) =>
    rule.scope === "all" || (rule.scope === "earlier" ? op < read : opKeys[op] === key);
  /** By visible transaction: the next edge on its path to the reader. */
  const paths = new Map<number, Dependency>();
  const queue = [reader];
  for (const transaction of queue)
    for (
      let op = firstOps[transaction] as number;
      op < (firstOps[transaction + 1] as number);
      op++
    ) {
      if (transaction === reader && !isInScope(op)) continue;
      const edges = edgesInto(order, rule, op, floor);
      if (!budget.spend(1 + edges.length)) return "unknown";
      for (const edge of edges) {
        if (paths.has(edge.from)) continue;
        paths.set(edge.from, edge);
        if (writeOf(history, edge.from, key) !== NO_WRITE)
          return [order.miss(read, edge.from), ...pathFrom(edge.from, paths)];
        if (rule.isTransitive) queue.push(edge.from);
      }
    }
  return null;
}

/** The edges by which an operation makes transactions visible, from position `floor` on. */
function edgesInto(
  order: WriteOrder,
  { edges }: VisibilityRule,
  op: number,
  floor: number,
): readonly Dependency[] {
  const { history, readFrom } = order.dependencies;
  const [to, key] = [history.opTransactions[op] as number, history.opKeys[op] as number];
  const writers = order.writers[key] as readonly number[];
  const isRecent = (at: number) =>
    at >= 0 && (order.positions[writers[at] as number] as number) >= floor;
  const found: Dependency[] = [];
  if (edges.includes("wr") && (readFrom[op] as number) >= 0)
    for (let at = order.indexOf(key, readFrom[op] as number); isRecent(at); at--) {
      found.push({ from: writers[at] as number, to, kind: WR, op });
      // A list shows all its earlier writers; a register shows only the last.
      if (history.kind === "rw-register") break;
    }
  if (edges.includes("ww") && writeOf(history, to, key) === op)
    for (let at = order.indexOf(key, to) - 1; isRecent(at); at--)
      found.push(order.overwrite(key, writers[at] as number, to));
  return found;
}

function pathFrom(start: number, paths: ReadonlyMap<number, Dependency>): readonly Dependency[] {
  const path: Dependency[] = [];
  for (let edge = paths.get(start); edge !== undefined; edge = paths.get(edge.to)) path.push(edge);
  return path;
}
