import { Graph } from "../../graph/graph.ts";
import { IntList } from "../input/int-list.ts";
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

/** The known constraints on the commit order, as a graph with a reason for each edge. */
export class CommitOrder {
  readonly #graph: Graph;
  /** By edge: SESSION (also used for the initial state), 2r if read r read from it, or 2r + 1 if read r forces it. */
  readonly #labels = new IntList();

  /** Starts with session order and reads-from. The initial state precedes every transaction. */
  constructor(history: Committed) {
    const { readFrom, readStart, sessions, transactionCount } = history;
    this.#graph = new Graph(transactionCount);
    for (let reader = 1; reader < transactionCount; reader++)
      for (let r = readStart[reader] as number; r < (readStart[reader + 1] as number); r++)
        if (readFrom[r] !== INITIAL) this.#add(readFrom[r] as number, reader, 2 * r);
    for (const session of sessions)
      for (let i = 1; i < session.length; i++)
        this.#add(session[i - 1] as number, session[i] as number, SESSION);
    for (let each = 1; each < transactionCount; each++) this.#add(INITIAL, each, SESSION);
  }

  get nodeCount(): number {
    return this.#graph.nodeCount;
  }

  /** Requires `writer` to precede `overwriter`, whose write of the same key `read` returned. */
  demand(writer: number, overwriter: number, read: number): void {
    this.#add(writer, overwriter, 2 * read + 1);
  }

  /** Calls `visit` for each successor of a transaction, once for each reason. */
  forEach(from: number, visit: (to: number) => void): void {
    this.#graph.forEach(from, visit);
  }

  /** The step for an existing edge, with the simplest of its reasons. */
  step(from: number, to: number): Step {
    // The edges with the simplest reasons are added first.
    const label = this.#labels.at(this.#graph.firstEdge(from, to));
    return { from, to, reason: this.#reason(from, label) };
  }

  #reason(from: number, label: number): Reason {
    if (label === SESSION) return { kind: from === INITIAL ? "initial" : "session" };
    return { kind: label % 2 === 0 ? "read-from" : "overwritten", read: label >> 1 };
  }

  #add(from: number, to: number, label: number): void {
    this.#graph.add(from, to);
    this.#labels.push(label);
  }
}
