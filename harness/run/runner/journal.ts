import { History } from "../../core/history/history.ts";
import { LineColumns, opOf } from "../../core/history/line-columns.ts";
import { type HarnessNote, noteOp } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import type { Clock } from "../../core/time/clock.ts";

/** Enough for most runs of a hunt. */
const FIRST_CAPACITY = 1_024;

export type OpLine = Omit<Op, "index" | "time">;

/**
 * Records the history, and is the only place that assigns indexes and times. Every verdict depends on one rule: an
 * invocation is recorded before the client acts, and a completion after the client responds, so the recorded interval
 * always contains the real one.
 */
export class Journal {
  readonly #clock: Clock;
  readonly #sink: (op: Op) => void;
  readonly #lines = new LineColumns(FIRST_CAPACITY);
  #lastTime = 0;

  /** `sink` receives each operation immediately, in order. */
  constructor(clock: Clock, sink: (op: Op) => void) {
    this.#clock = clock;
    this.#sink = sink;
  }

  /**
   * Records an entry at `at` (default: now), but never earlier than the previous entry. A note can be recorded between
   * an operation's completion and its entry. Delaying that entry only widens the operation's interval, which is sound.
   */
  record(line: OpLine, at = this.#clock.now()): Op {
    const time = Math.max(at, this.#lastTime);
    this.#lastTime = time;
    const op = opOf(this.#lines.length, time, line);
    this.#lines.append(time, op);
    this.#sink(op);
    return op;
  }

  note(note: HarnessNote): void {
    this.record(noteOp(note));
  }

  /** The lines that have been recorded so far. */
  history(): History {
    return new History(this.#lines);
  }
}
