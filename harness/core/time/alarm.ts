import type { TimeNs } from "../ids.ts";
import type { Cancel, Clock } from "./clock.ts";

/**
 * One shared timer for deadlines that rarely expire. Setting and canceling a timer per call costs more than the call
 * itself, so this timer stays set and looks up the next deadline when it fires.
 */
export class Alarm {
  readonly #clock: Clock;
  readonly #onRing: (now: TimeNs) => TimeNs | null;
  #setFor: TimeNs = Number.POSITIVE_INFINITY;
  #cancel: Cancel | null = null;

  /** @param onRing handles any deadlines that have expired by `now`, and returns the next one. */
  constructor(clock: Clock, onRing: (now: TimeNs) => TimeNs | null) {
    this.#clock = clock;
    this.#onRing = onRing;
  }

  /** Makes the alarm fire at `deadline`. It may also fire earlier, for other deadlines. */
  setFor(deadline: TimeNs): void {
    if (deadline >= this.#setFor) return;
    this.#cancel?.();
    this.#setFor = deadline;
    this.#cancel = this.#clock.schedule(deadline, this.#ring);
  }

  clear(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#setFor = Number.POSITIVE_INFINITY;
  }

  readonly #ring = (): void => {
    this.clear();
    const next = this.#onRing(this.#clock.now());
    if (next !== null) this.setFor(next);
  };
}
