import type { Clock } from "../../../core/time/clock.ts";

interface Timer {
  readonly at: number;
  readonly sequence: number;
  readonly run: () => void;
}

/** A deterministic clock that jumps from timer to timer, so that long waits take no real time. */
export class VirtualClock implements Clock {
  readonly #tickNs: number;
  #time = 0;
  #sequence = 0;
  readonly #timers = new Set<Timer>();

  /** Timers fire only at multiples of `tickNs`. */
  constructor(tickNs = 1) {
    this.#tickNs = tickNs;
  }

  now(): number {
    return this.#time;
  }

  schedule(at: number, run: () => void): () => void {
    const dueAt = Math.ceil(at / this.#tickNs) * this.#tickNs;
    const timer = { at: Math.max(dueAt, this.#time), sequence: this.#sequence++, run };
    this.#timers.add(timer);
    return () => {
      this.#timers.delete(timer);
    };
  }

  /** Fires timers until `work` settles, and returns its result. @throws if `work` is pending with no timer set. */
  async runUntil<T>(work: Promise<T>): Promise<T> {
    let settled = false;
    const end = (): void => {
      settled = true;
    };
    work.then(end, end);
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (settled) return work;
      const next = [...this.#timers].reduce<Timer | null>(earlier, null);
      if (next === null) throw new Error("deadlock: the work is still pending and no timer is set");
      this.#timers.delete(next);
      this.#time = next.at;
      next.run();
    }
  }
}

function earlier(left: Timer | null, right: Timer): Timer {
  if (left === null || right.at < left.at) return right;
  return right.at === left.at && right.sequence < left.sequence ? right : left;
}
