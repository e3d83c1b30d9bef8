import { watchHeap } from "../../../core/heap.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
} from "../register-history/register-history.ts";
import type { Order } from "./order.ts";

export type SearchOutcome =
  /** All operations in a sequential order. */
  | { readonly result: "found"; readonly order: readonly number[] }
  /** No order exists. Gives the length of the longest legal prefix, and each session's next operation after it. */
  | { readonly result: "none"; readonly longest: number; readonly stuck: readonly number[] }
  | { readonly result: "budget"; readonly steps: number };

/** The maximum number of dead ends to remember, which limits memory. */
const MOST_DEAD = 300_000;

/**
 * Searches depth-first for a sequential order. A search state is each session's progress (the frontier graph of Gibbons
 * and Korach 1997). A legal read is placed at once, because it cannot block other operations. A write waits until all
 * reads of the version that it overwrites are placed. The frontier thus determines the rest of the search, so a
 * frontier that was a dead end is not tried again.
 * @param order known constraints on every order, or null.
 * @param maxSteps the maximum number of operations to place, over all attempts.
 */
export function searchOrder(
  history: RegisterHistory,
  order: Order | null,
  maxSteps: number,
): SearchOutcome {
  const prefix = new Prefix(history, order);
  const dead = new Set<string>();
  const choices: { readonly options: readonly RegisterOp[]; next: number; from: number }[] = [];
  for (;;) {
    prefix.placeReads();
    if (prefix.isDone) return { result: "found", order: prefix.placed };
    if (prefix.steps > maxSteps || dead.size > MOST_DEAD)
      return { result: "budget", steps: prefix.steps };
    const isDead = dead.size > 0 && dead.has(prefix.frontierText());
    const options = isDead ? [] : prefix.options();
    choices.push({ options, next: 0, from: prefix.placed.length });
    for (;;) {
      const choice = choices.at(-1);
      if (choice === undefined) return { result: "none", ...prefix.deepest };
      prefix.goBackTo(choice.from);
      const option = choice.options[choice.next++];
      if (option !== undefined) {
        prefix.place(option);
        break;
      }
      const frontier = prefix.frontierText();
      watchHeap(2 * frontier.length, "The search for a sequential order");
      dead.add(frontier);
      choices.pop();
    }
  }
}

/** A prefix of an order, which the search extends and backtracks. */
class Prefix {
  readonly placed: number[] = [];
  steps = 0;
  deepest: { longest: number; stuck: readonly number[] } = { longest: -1, stuck: [] };
  readonly #history: RegisterHistory;
  readonly #order: Order | null;
  /** How many operations of each session are placed. */
  readonly #frontier: Int32Array;
  /** By key: the current version, and the number of its reads that are not placed yet. */
  readonly #current: Int32Array;
  readonly #waiting: Int32Array;
  /** By version: the number of its reads. */
  readonly #readers: Int32Array;
  /** What each placed write overwrote. */
  readonly #overwritten: Int32Array;

  constructor(history: RegisterHistory, order: Order | null) {
    this.#history = history;
    this.#order = order;
    this.#frontier = new Int32Array(history.sessions.length);
    this.#current = new Int32Array(history.keys.length).fill(INITIAL);
    this.#waiting = new Int32Array(history.keys.length);
    this.#readers = new Int32Array(history.ops.length);
    this.#overwritten = new Int32Array(history.ops.length);
    for (const { key, reads } of history.ops) {
      if (reads === INITIAL) this.#waiting[key] = (this.#waiting[key] ?? 0) + 1;
      else if (reads !== null) this.#readers[reads] = (this.#readers[reads] ?? 0) + 1;
    }
  }

  get isDone(): boolean {
    return this.placed.length === this.#history.ops.length;
  }

  frontierText(): string {
    return this.#frontier.join(" ");
  }

  placeReads(): void {
    for (let found = true; found; ) {
      found = false;
      for (let session = 0; session < this.#frontier.length; session++)
        for (;;) {
          const op = this.#nextOf(session);
          if (op === undefined || op.writes || op.reads !== this.#current[op.key]) break;
          if (!this.#isFree(op)) break;
          this.place(op);
          found = true;
        }
    }
  }

  /** The writes that can be placed next, in completion order. */
  options(): readonly RegisterOp[] {
    const options: RegisterOp[] = [];
    for (let session = 0; session < this.#frontier.length; session++) {
      const op = this.#nextOf(session);
      if (op?.writes && this.#canOverwrite(op) && this.#isFree(op)) options.push(op);
    }
    if (options.length === 0) this.#noteEnd();
    return options.sort((a, b) => a.returnLine - b.returnLine || a.callLine - b.callLine);
  }

  place(op: RegisterOp): void {
    this.steps++;
    this.placed.push(op.id);
    this.#frontier[op.session] = (this.#frontier[op.session] ?? 0) + 1;
    if (op.writes) {
      this.#overwritten[op.id] = this.#current[op.key] ?? INITIAL;
      this.#current[op.key] = op.id;
      this.#waiting[op.key] = this.#readers[op.id] ?? 0;
    } else {
      this.#waiting[op.key] = (this.#waiting[op.key] ?? 0) - 1;
    }
  }

  goBackTo(length: number): void {
    while (this.placed.length > length) {
      const op = this.#history.ops[this.placed.pop() ?? 0] as RegisterOp;
      this.#frontier[op.session] = (this.#frontier[op.session] ?? 0) - 1;
      if (op.writes) {
        this.#current[op.key] = this.#overwritten[op.id] ?? INITIAL;
        // All others had read the old version before it was overwritten.
        this.#waiting[op.key] = op.reads === null ? 0 : 1;
      } else {
        this.#waiting[op.key] = (this.#waiting[op.key] ?? 0) + 1;
      }
    }
  }

  #nextOf(session: number): RegisterOp | undefined {
    const id = this.#history.sessions[session]?.[this.#frontier[session] ?? 0];
    return id === undefined ? undefined : this.#history.ops[id];
  }

  #canOverwrite({ key, reads }: RegisterOp): boolean {
    if (reads !== null && reads !== this.#current[key]) return false;
    return this.#waiting[key] === (reads === null ? 0 : 1);
  }

  /** Whether everything that must come before it is placed. */
  #isFree({ id, session: home }: RegisterOp): boolean {
    if (this.#order === null) return true;
    for (let session = 0; session < this.#frontier.length; session++) {
      const needed = this.#order.clock(id, session) - (session === home ? 1 : 0);
      if (needed > (this.#frontier[session] ?? 0)) return false;
    }
    return true;
  }

  #noteEnd(): void {
    if (this.placed.length <= this.deepest.longest) return;
    const stuck = this.#history.sessions.flatMap((_, session) => this.#nextOf(session)?.id ?? []);
    this.deepest = { longest: this.placed.length, stuck };
  }
}
