import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { describeOp } from "./describe-op.ts";
import { INITIAL, type RegisterHistory, type RegisterOp } from "./register-history.ts";

/** Options for reconstructing the steps of a counterexample from a small history. */
export interface ExplanationOptions {
  /** The base order. */
  readonly order: "causal" | { readonly writesAndSession: number };
  /** The reads to explain. Any other write to the key that precedes such a read must have been overwritten. */
  readonly readers: readonly number[];
  /** Whether edges inferred from one read also apply to later reads. */
  readonly readsBuildUp: boolean;
}

interface Edge {
  readonly from: number;
  readonly to: number;
  readonly why: Text;
  /** The edges that this edge was inferred from. */
  readonly needs: readonly Edge[];
}

/**
 * Explains the contradiction in a small history, one step per line: the operations, the ordering constraints with their
 * reasons, and the resulting cycle. If there is no contradiction, lists only the operations.
 */
export function explainContradiction(
  history: RegisterHistory,
  options: ExplanationOptions,
): readonly Text[] {
  const base = baseEdges(history, options.order);
  const plain = cycleOf(history, base);
  if (plain !== null) return explain(history, plain, "so these operations form a cycle");
  let edges = base;
  for (;;) {
    const known = options.readsBuildUp ? edges : base;
    const step = nextStep(history, options.readers, known, edges);
    if (step === null) return history.ops.map((op) => describeOp(history, op));
    if ("contradiction" in step) return explain(history, step.path, step.contradiction);
    edges = [...edges, step.edge];
    const back = pathBetween(edges, step.edge.to, step.edge.from);
    if (back !== null)
      return explain(history, [...back, step.edge], "so these operations form a cycle");
  }
}

function baseEdges(
  { ops, sessions }: RegisterHistory,
  order: ExplanationOptions["order"],
): readonly Edge[] {
  const edges: Edge[] = [];
  for (const [session, ids] of sessions.entries()) {
    const isWhole = order === "causal" || order.writesAndSession === session;
    const inOrder = isWhole ? ids : ids.filter((id) => ops[id]?.writes === true);
    for (let at = 1; at < inOrder.length; at++) {
      const [from, to] = [inOrder[at - 1] as number, inOrder[at] as number];
      const why = text`${refTo(ops, from)} before ${refTo(ops, to)}: session ${session} ran them in this order`;
      edges.push({ from, to, why, needs: [] });
    }
    if (!isWhole) continue;
    for (const to of ids) {
      const from = ops[to]?.reads ?? null;
      if (from === null || from < 0) continue;
      const why = text`${refTo(ops, from)} before ${refTo(ops, to)}, which read its value`;
      edges.push({ from, to, why, needs: [] });
    }
  }
  return edges;
}

type NextStep =
  | { readonly edge: Edge }
  | { readonly path: readonly Edge[]; readonly contradiction: Text };

function nextStep(
  { ops }: RegisterHistory,
  readers: readonly number[],
  known: readonly Edge[],
  edges: readonly Edge[],
): NextStep | null {
  for (const reader of readers) {
    const { key, reads } = ops[reader] as RegisterOp;
    if (reads === null || reads < INITIAL) continue;
    for (const { id, key: otherKey, writes } of ops) {
      if (!writes || otherKey !== key || id === reads || id === reader) continue;
      if (edges.some(({ from, to }) => from === id && to === reads)) continue;
      const path = pathBetween(known, id, reader);
      if (path === null) continue;
      const read = refTo(ops, reader);
      if (reads === INITIAL)
        return { path, contradiction: text`but ${read} returned the initial value` };
      const why = text`${refTo(ops, id)} before ${refTo(ops, reads)}: ${read} comes after the first and read the second`;
      return { edge: { from: id, to: reads, why, needs: path } };
    }
  }
  return null;
}

function cycleOf({ ops }: RegisterHistory, edges: readonly Edge[]): readonly Edge[] | null {
  for (const { id } of ops) {
    const cycle = pathBetween(edges, id, id);
    if (cycle !== null) return cycle;
  }
  return null;
}

/** A shortest path of at least one edge. */
function pathBetween(edges: readonly Edge[], from: number, to: number): readonly Edge[] | null {
  const cameBy = new Map<number, Edge>();
  const queue = [from];
  for (const node of queue) {
    for (const edge of edges) {
      if (edge.from !== node || cameBy.has(edge.to)) continue;
      cameBy.set(edge.to, edge);
      if (edge.to === to) return pathTo(to, from, cameBy);
      queue.push(edge.to);
    }
  }
  return null;
}

function pathTo(to: number, from: number, cameBy: ReadonlyMap<number, Edge>): readonly Edge[] {
  const path: Edge[] = [];
  for (let node = to; ; ) {
    const edge = cameBy.get(node) as Edge;
    path.push(edge);
    node = edge.from;
    if (node === from) return path.reverse();
  }
}

function explain(history: RegisterHistory, path: readonly Edge[], end: Text): readonly Text[] {
  const reasons = new Set<Text>();
  const addWithNeeds = ({ needs, why }: Edge): void => {
    needs.forEach(addWithNeeds);
    reasons.add(why);
  };
  path.forEach(addWithNeeds);
  return [...history.ops.map((op) => describeOp(history, op)), ...reasons, end];
}

function refTo(ops: readonly RegisterOp[], id: number): Text {
  return opRef((ops[id] as RegisterOp).callLine);
}
