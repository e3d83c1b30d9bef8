import { NS_PER_MS } from "../../core/ids.ts";
import { createRealClock } from "../../core/time/real-clock.ts";

/**
 * A clock for a search that counts its own readings instead of time, so that the result does not depend on machine load.
 * The work between two readings has no useful bound, so all steps count as used once `timeoutMs` has passed.
 */
export class StepClock {
  readonly #steps: number;
  readonly #timeoutNs: number;
  readonly #real = createRealClock();
  #used = 0;

  constructor(steps: number, timeoutMs: number) {
    this.#steps = steps;
    this.#timeoutNs = timeoutMs * NS_PER_MS;
  }

  /** The limits for a check that gets `1 / shares` of the remaining steps. */
  share(shares = 1): { readonly timeoutMs: number; readonly now: () => number } {
    return { timeoutMs: (this.#steps - this.#used) / shares, now: () => this.#read() };
  }

  #read(): number {
    if (this.#real.now() > this.#timeoutNs) this.#used = Math.max(this.#used, this.#steps + 1);
    return this.#used++;
  }
}
