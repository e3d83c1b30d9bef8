import { shortCycle, shortestPath } from "../../graph/cycles.ts";
import { Graph } from "../../graph/graph.ts";
import { topological } from "../../graph/topological.ts";
import { type BaseOrder, writesIn } from "../pram/base-order.ts";
import type { Columns } from "../register-history/columns.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";

/** Causal order: the transitive closure of program order and reads-from. */
export interface CausalOrder {
  readonly history: RegisterHistory;
  readonly columns: Columns;
  /**
   * One vector clock per operation, concatenated. A clock counts each session's operations in the causal past,
   * including the operation itself.
   */
  readonly clocks: Int32Array;
  /** Edges from each operation to its direct successors. */
  readonly graph: Graph;
}

/** Operations that form a cycle in causal order. */
export interface CausalCycle {
  readonly cycle: readonly number[];
}

/** Builds the causal order. Returns a short cycle instead if a read saw a value that was written causally after it. */
export function causalOrderOf(
  history: RegisterHistory,
  columns: Columns,
): CausalOrder | CausalCycle {
  const graph = graphOf(history, columns);
  const sorted = topological(graph);
  if ("cyclic" in sorted) return { cycle: shortCycle(graph, sorted.cyclic) ?? [] };
  return { history, columns, graph, clocks: clocksOf(history, columns, sorted.order) };
}

/** Whether `before` is in the past of `after`. */
export function isBefore(
  { clocks, columns: { place, session }, history: { sessions } }: CausalOrder,
  before: number,
  after: number,
): boolean {
  const clock = clocks[after * sessions.length + (session[before] as number)] as number;
  return before !== after && clock > (place[before] as number);
}

/** Returns a shortest causal path between two operations, including both ends. */
export function pathBetween(order: CausalOrder, before: number, after: number): readonly number[] {
  if (before === after) return [before];
  const isOnTheWay = (id: number): boolean => id === after || isBefore(order, id, after);
  return shortestPath(order.graph, before, after, isOnTheWay) ?? [before, after];
}

/** The direct edges of program order and reads-from. */
export function graphOf({ ops, sessions }: RegisterHistory, { reads }: Columns): Graph {
  const graph = new Graph(ops.length);
  for (const ids of sessions)
    for (let at = 1; at < ids.length; at++) graph.add(ids[at - 1] as number, ids[at] as number);
  for (let id = 0; id < ops.length; id++)
    if ((reads[id] as number) >= 0) graph.add(reads[id] as number, id);
  return graph;
}

function clocksOf(
  { ops, sessions }: RegisterHistory,
  { place, reads, session }: Columns,
  order: Int32Array,
): Int32Array {
  const width = sessions.length;
  const clocks = new Int32Array(ops.length * width);
  for (const id of order) {
    const own = session[id] as number;
    const at = place[id] as number;
    const row = id * width;
    if (at > 0) {
      const before = (sessions[own]?.[at - 1] as number) * width;
      clocks.copyWithin(row, before, before + width);
    }
    const writer = reads[id] as number;
    if (writer >= 0)
      for (let each = 0; each < width; each++) {
        const seen = clocks[writer * width + each] as number;
        if (seen > (clocks[row + each] as number)) clocks[row + each] = seen;
      }
    clocks[row + own] = at + 1;
  }
  return clocks;
}

/** Uses the causal order as the base order that all sessions must agree on. */
export function causalBase({ clocks, columns, history }: CausalOrder): BaseOrder {
  const parts = writesIn(history, columns);
  const width = history.sessions.length;
  const writesUpTo = history.sessions.map((ids) => countsUpTo(ids, columns.writes));
  return {
    history,
    columns,
    ...parts,
    reachesOthers: true,
    causes: causesOf(history, columns),
    countBefore: (write, session) =>
      writesUpTo[session]?.[clocks[write * width + session] as number] as number,
  };
}

/** Element n is the number of writes among the first n operations of a session. */
function countsUpTo(ids: readonly number[], writes: Uint8Array): Int32Array {
  const counts = new Int32Array(ids.length + 1);
  for (let at = 0; at < ids.length; at++)
    counts[at + 1] = (counts[at] as number) + (writes[ids[at] as number] as number);
  return counts;
}

function causesOf(
  { ops, sessions }: RegisterHistory,
  { reads, writes }: Columns,
): BaseOrder["causes"] {
  const causes = new Map<number, readonly number[]>();
  for (const ids of sessions) {
    let read: number[] = [];
    for (const id of ids) {
      if ((reads[id] as number) >= 0) read.push(reads[id] as number);
      if (writes[id] === 0) continue;
      causes.set(id, read);
      read = [];
    }
  }
  const start = new Int32Array(ops.length + 1);
  const flat: number[] = [];
  for (let id = 0; id < ops.length; id++) {
    for (const cause of causes.get(id) ?? []) flat.push(cause);
    start[id + 1] = flat.length;
  }
  return { start, writes: Int32Array.from(flat) };
}
