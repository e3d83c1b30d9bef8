import { grown } from "../../graph/graph.ts";
import { type Committed, INITIAL } from "./committed.ts";

/** Why one transaction comes before another. */
export type Reason =
  /** `from` is the initial state. */
  | { readonly kind: "initial" }
  /** `to` follows `from` in the same session. */
  | { readonly kind: "session" }
  /** This read by `to` returned a write of `from`. */
  | { readonly kind: "read-from"; readonly read: number }
  /** This read returned a write of `to`, although the reader had seen `from`, which wrote the same key. */
  | { readonly kind: "overwritten"; readonly read: number };

export interface Step {
  readonly from: number;
  readonly to: number;
  readonly reason: Reason;
}

const SESSION = -1;
/** Marks the end of an edge list. */
const NO_EDGE = -1;

/** The known constraints on the commit order, as a graph with a reason for each edge. */
export class CommitOrder {
  readonly #head: Int32Array;
  #next: Int32Array;
  #target: Int32Array;
  /** By edge: SESSION (also used for the initial state), 2r if read r read from it, or 2r + 1 if read r forces it. */
  #label: Int32Array;
  #edgeCount = 0;

  /** Starts with session order and reads-from. The initial state precedes every transaction. */
  constructor(history: Committed) {
    const { readFrom, readStart, sessions, transactionCount } = history;
    this.#head = new Int32Array(transactionCount).fill(NO_EDGE);
    const room = 2 * transactionCount + readFrom.length;
    this.#next = new Int32Array(room);
    this.#target = new Int32Array(room);
    this.#label = new Int32Array(room);
    for (let reader = 1; reader < transactionCount; reader++)
      for (let r = readStart[reader] as number; r < (readStart[reader + 1] as number); r++)
        if (readFrom[r] !== INITIAL) this.#add(readFrom[r] as number, reader, 2 * r);
    for (const session of sessions)
      for (let i = 1; i < session.length; i++)
        this.#add(session[i - 1] as number, session[i] as number, SESSION);
    for (let each = 1; each < transactionCount; each++) this.#add(INITIAL, each, SESSION);
  }

  get nodeCount(): number {
    return this.#head.length;
  }

  /** Requires `writer` to precede `overwriter`, whose write of the same key `read` returned. */
  demand(writer: number, overwriter: number, read: number): void {
    this.#add(writer, overwriter, 2 * read + 1);
  }

  /** Calls `visit` for each successor of a transaction, once for each reason. */
  forEach(from: number, visit: (to: number) => void): void {
    for (let edge = this.#head[from] as number; edge !== NO_EDGE; edge = this.#next[edge] as number)
      visit(this.#target[edge] as number);
  }

  /** The step for an existing edge, with the simplest of its reasons. */
  step(from: number, to: number): Step {
    let simplest = NO_EDGE;
    // Edges are listed newest first, and the oldest has the simplest reason.
    for (let edge = this.#head[from] as number; edge !== NO_EDGE; edge = this.#next[edge] as number)
      if (this.#target[edge] === to) simplest = edge;
    return { from, to, reason: this.#reason(from, this.#label[simplest] as number) };
  }

  #reason(from: number, label: number): Reason {
    if (label === SESSION) return { kind: from === INITIAL ? "initial" : "session" };
    return { kind: label % 2 === 0 ? "read-from" : "overwritten", read: label >> 1 };
  }

  #add(from: number, to: number, label: number): void {
    if (this.#edgeCount === this.#next.length) {
      this.#next = grown(this.#next);
      this.#target = grown(this.#target);
      this.#label = grown(this.#label);
    }
    this.#next[this.#edgeCount] = this.#head[from] as number;
    this.#target[this.#edgeCount] = to;
    this.#label[this.#edgeCount] = label;
    this.#head[from] = this.#edgeCount++;
  }
}
