import { hasBit, type ThreadBits } from "./thread-bits.ts";

/** A client worker's number, or the name of a nemesis lane (the thread that runs one fault type). */
export type ThreadId = number | NemesisLane;
export type NemesisLane = string;

interface Roster {
  readonly threads: readonly ThreadId[];
  readonly positions: ReadonlyMap<ThreadId, number>;
}

/**
 * An immutable subset of a run's threads. Contexts share views, so anything that depends only on the threads, such as
 * grouping, can be computed once and cached by view identity.
 */
export class ThreadView {
  /** Client workers first, in order. */
  readonly threads: readonly ThreadId[];
  readonly bits: ThreadBits;
  /** The client workers in this view, or all of its threads if it has no workers. */
  readonly preferredBits: ThreadBits;
  readonly hasWorkers: boolean;
  /** A hash of the set, which makes random choices from different sets independent. */
  readonly salt: number;
  readonly #roster: Roster;

  private constructor(threads: readonly ThreadId[], roster: Roster) {
    const workers = threads.filter((thread) => typeof thread === "number");
    this.threads = threads;
    this.#roster = roster;
    this.bits = bitsOf(threads, roster);
    this.hasWorkers = workers.length > 0;
    this.preferredBits = this.hasWorkers ? bitsOf(workers, roster) : this.bits;
    this.salt = this.bits.reduce((salt, word) => (Math.imul(salt ^ word, 0x9e3779b1) + 1) | 0, 0);
  }

  /** All threads of a run. */
  static ofAll(threads: readonly ThreadId[]): ThreadView {
    const workers = threads.filter((thread) => typeof thread === "number");
    const lanes = threads.filter((thread) => typeof thread !== "number");
    const ordered = [...workers, ...lanes];
    const positions = new Map(ordered.map((thread, position) => [thread, position]));
    return new ThreadView(ordered, { threads: ordered, positions });
  }

  /** The intersection of this view and `threads`. */
  subset(threads: readonly ThreadId[]): ThreadView {
    const named = new Set(threads);
    return new ThreadView(
      this.threads.filter((thread) => named.has(thread)),
      this.#roster,
    );
  }

  has(thread: ThreadId): boolean {
    return hasBit(this.bits, this.positionOf(thread));
  }

  /** The position of a thread among all threads of the run, or -1. */
  positionOf(thread: ThreadId): number {
    return this.#roster.positions.get(thread) ?? -1;
  }

  /** The inverse of `positionOf`. */
  threadAt(position: number): ThreadId | null {
    return this.#roster.threads[position] ?? null;
  }
}

function bitsOf(threads: readonly ThreadId[], roster: Roster): ThreadBits {
  const bits: number[] = new Array(Math.ceil(roster.threads.length / 32)).fill(0);
  for (const thread of threads) {
    const position = roster.positions.get(thread) ?? 0;
    bits[position >>> 5] = (bits[position >>> 5] ?? 0) | (1 << (position & 31));
  }
  return bits;
}
