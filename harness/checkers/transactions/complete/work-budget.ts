/** A limit on work, counted in steps instead of seconds, so that a history gets the same result on every machine. */
export class WorkBudget {
  #left: number;

  constructor(steps: number) {
    this.#left = steps;
  }

  /** Takes these steps from the budget. False, and nothing is taken, if the budget has fewer. */
  spend(steps: number): boolean {
    if (steps > this.#left) return false;
    this.#left -= steps;
    return true;
  }
}
