import { Budget } from "../budget.ts";

/**
 * The budget for shrinking a counterexample. It counts steps instead of time, so that the result does not depend on
 * machine load. The deadline of the whole check still applies.
 */
export class Effort {
  /** A budget for searches. Each clock reading costs one step, and it expires when the steps are used up. */
  readonly budget: Budget;
  readonly #whole: Budget;
  #left: number;

  constructor(whole: Budget, steps: number) {
    this.#whole = whole;
    this.#left = steps;
    const now = () => {
      this.spend(1);
      return this.isSpent ? Number.POSITIVE_INFINITY : 0;
    };
    this.budget = new Budget({ timeoutMs: 1, now });
  }

  get isSpent(): boolean {
    return this.#left < 0 || this.#whole.remainingMs === 0;
  }

  spend(steps: number): void {
    this.#left -= steps;
  }
}
