import { type Columns, columnsOf } from "../register-history/columns.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";

/** Why one operation comes before another. */
export type EdgeKind =
  /** `to` read what `from` wrote. */
  | "read-from"
  /** `from` precedes `read`, which returned the value of `to`, so `from` cannot come between `to` and `read`. */
  | "before-the-read"
  /** `from` is a read that returned a version older than the one that `to` wrote. */
  | "before-the-overwrite";

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: EdgeKind;
  /** The read from which the edge was inferred. */
  readonly read: number;
  /** The inference round. The edge depends only on edges of earlier rounds. */
  readonly round: number;
}

const NONE = -1;

/**
 * A partial order of operations: program order plus added edges. {@link Order.close} computes a vector clock for each
 * operation, which makes {@link Order.isBefore} fast.
 */
export class Order {
  readonly edges: Edge[] = [];
  readonly sessionCount: number;
  readonly size: number;
  readonly columns: Columns;
  clocks: Int32Array;
  #earlierClocks: Int32Array;
  readonly #sessions: RegisterHistory["sessions"];
  readonly #firstOut: Int32Array;
  readonly #nextOut: number[] = [];

  constructor(history: RegisterHistory) {
    const { ops, sessions } = history;
    this.size = ops.length;
    this.sessionCount = sessions.length;
    this.#sessions = sessions;
    this.columns = columnsOf(history);
    this.clocks = new Int32Array(ops.length * sessions.length);
    this.#earlierClocks = new Int32Array(ops.length * sessions.length);
    this.#firstOut = new Int32Array(ops.length).fill(NONE);
  }

  add(edge: Edge): void {
    this.#nextOut.push(this.#firstOut[edge.from] ?? NONE);
    this.#firstOut[edge.from] = this.edges.push(edge) - 1;
  }

  /** Whether `a` is `b` or comes before it, as of the last {@link Order.close}. */
  isBefore(a: number, b: number): boolean {
    return this.clock(b, this.columns.session[a] ?? 0) > (this.columns.place[a] ?? 0);
  }

  /** How many operations of the session come before `op`, itself included. */
  clock(op: number, session: number): number {
    return this.clocks[op * this.sessionCount + session] ?? 0;
  }

  /** Whether the last {@link Order.close} changed this clock entry. */
  hasChanged(op: number, session: number): boolean {
    const at = op * this.sessionCount + session;
    return this.clocks[at] !== this.#earlierClocks[at];
  }

  /** The operation after this one in its session, or -1. */
  nextInSession(op: number): number {
    const ids = this.#sessions[this.columns.session[op] ?? 0];
    return ids?.[(this.columns.place[op] ?? 0) + 1] ?? NONE;
  }

  *edgesFrom(op: number): Iterable<Edge> {
    for (let at = this.#firstOut[op] ?? NONE; at !== NONE; at = this.#nextOut[at] ?? NONE)
      yield this.edges[at] as Edge;
  }

  /** Recomputes all clocks. Returns the operations on or after a cycle, or none if the order is acyclic. */
  close(): readonly number[] {
    const missing = new Int32Array(this.size);
    for (let op = 0; op < this.size; op++) if ((this.columns.place[op] ?? 0) > 0) missing[op] = 1;
    for (const { to } of this.edges) missing[to] = (missing[to] ?? 0) + 1;
    const ready: number[] = [];
    for (let op = 0; op < this.size; op++) if (missing[op] === 0) ready.push(op);
    [this.clocks, this.#earlierClocks] = [this.#earlierClocks, this.clocks];
    this.clocks.fill(0);
    let done = 0;
    for (let op = ready.pop(); op !== undefined; op = ready.pop()) {
      done++;
      const own = op * this.sessionCount + (this.columns.session[op] ?? 0);
      this.clocks[own] = (this.columns.place[op] ?? 0) + 1;
      const pass = (to: number): void => {
        this.#mergeClock(op as number, to);
        missing[to] = (missing[to] ?? 0) - 1;
        if (missing[to] === 0) ready.push(to);
      };
      const next = this.nextInSession(op);
      if (next !== NONE) pass(next);
      for (let at = this.#firstOut[op] ?? NONE; at !== NONE; at = this.#nextOut[at] ?? NONE)
        pass((this.edges[at] as Edge).to);
    }
    if (done === this.size) return [];
    return Array.from(missing.keys()).filter((op) => (missing[op] ?? 0) > 0);
  }

  #mergeClock(from: number, to: number): void {
    const { clocks, sessionCount } = this;
    let source = from * sessionCount;
    let target = to * sessionCount;
    for (let session = 0; session < sessionCount; session++, source++, target++) {
      const seen = clocks[source] as number;
      if (seen > (clocks[target] as number)) clocks[target] = seen;
    }
  }
}
