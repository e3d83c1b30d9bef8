import TinyQueue from "tinyqueue";
import type { Cancel, Clock } from "../../core/time/clock.ts";

interface Flight<T> {
  readonly dueNs: number;
  /** Breaks ties, so that items due at the same time keep their order. */
  readonly sequence: number;
  readonly cargo: T;
}

/** A queue of in-flight items, each delivered at its due time. */
export class Flights<T> {
  readonly #clock: Clock;
  readonly #land: (cargo: T) => void;
  readonly #queue = new TinyQueue<Flight<T>>([], byDueTime);
  #sequence = 0;
  #alarm: { readonly atNs: number; readonly cancel: Cancel } | null = null;

  constructor(clock: Clock, land: (cargo: T) => void) {
    this.#clock = clock;
    this.#land = land;
  }

  launch(cargo: T, dueNs: number): void {
    this.#queue.push({ dueNs, sequence: this.#sequence++, cargo });
    this.#setAlarm();
  }

  /** Cancels all deliveries. @returns the items that were in flight. */
  close(): readonly T[] {
    this.#alarm?.cancel();
    this.#alarm = null;
    const left: T[] = [];
    for (let next = this.#queue.pop(); next; next = this.#queue.pop()) left.push(next.cargo);
    return left;
  }

  /** Uses a single timer, set for the earliest item. */
  #setAlarm(): void {
    const next = this.#queue.peek();
    if (!next || (this.#alarm && this.#alarm.atNs <= next.dueNs)) return;
    this.#alarm?.cancel();
    const cancel = this.#clock.schedule(next.dueNs, () => this.#landDue());
    this.#alarm = { atNs: next.dueNs, cancel };
  }

  #landDue(): void {
    this.#alarm = null;
    const nowNs = this.#clock.now();
    for (let next = this.#queue.peek(); next && next.dueNs <= nowNs; next = this.#queue.peek()) {
      this.#queue.pop();
      this.#land(next.cargo);
    }
    this.#setAlarm();
  }
}

function byDueTime(left: Flight<unknown>, right: Flight<unknown>): number {
  return left.dueNs - right.dueNs || left.sequence - right.sequence;
}
