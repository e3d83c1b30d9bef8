import type { Clock } from "../../core/clock.ts";
import { History } from "../../core/history.ts";
import type { TimeNs } from "../../core/ids.ts";
import { type HarnessNote, noteOp } from "../../core/notes.ts";
import type { Op } from "../../core/op.ts";

export type OpLine = Omit<Op, "index" | "time">;

/**
 * Records the history, and is the only place that assigns indexes and times. Every verdict depends on one rule: an
 * invocation is recorded before the client acts, and a completion after the client responds, so the recorded interval
 * always contains the real one.
 */
export class Journal {
  readonly #clock: Clock;
  readonly #sink: (op: Op) => void;
  readonly #ops: Op[] = [];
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
    const op = opOf(this.#ops.length, time, line);
    this.#ops.push(op);
    this.#sink(op);
    return op;
  }

  note(note: HarnessNote): void {
    this.record(noteOp(note));
  }

  history(): History {
    return new History(this.#ops);
  }
}

/** Builds every entry with the same property order, so that code that scans a history sees few object shapes. */
function opOf(index: number, time: TimeNs, line: OpLine): Op {
  const { process, type, f, key, value, node, error, observed } = line;
  const op: { -readonly [K in keyof Op]: Op[K] } =
    key === undefined
      ? { index, time, process, type, f, value }
      : { index, time, process, type, f, key, value };
  if (node !== undefined) op.node = node;
  if (error !== undefined) op.error = error;
  if (observed !== undefined) op.observed = observed;
  return op;
}
