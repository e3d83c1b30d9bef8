const NONE = -1;

/**
 * The decision order: choices from the most recent conflicts come first (Biere and Fröhlich, "Evaluating CDCL variable
 * scoring schemes", 2015).
 */
export class ChoiceQueue {
  readonly #before: Int32Array;
  readonly #after: Int32Array;
  readonly #bumpedAt: Float64Array;
  #first: number;
  /** No choice before this one is unassigned. */
  #next: number;
  #bumps = 0;

  constructor(count: number) {
    this.#before = Int32Array.from({ length: count }, (_, at) => at - 1);
    this.#after = Int32Array.from({ length: count }, (_, at) => (at + 1 < count ? at + 1 : NONE));
    this.#bumpedAt = Float64Array.from({ length: count }, (_, at) => -at);
    this.#first = count === 0 ? NONE : 0;
    this.#next = this.#first;
  }

  /** The first unassigned choice, or null. Call `putBack` when a choice becomes unassigned again. */
  next(isOpen: (choice: number) => boolean): number | null {
    while (this.#next !== NONE && !isOpen(this.#next))
      this.#next = this.#after[this.#next] as number;
    return this.#next === NONE ? null : this.#next;
  }

  putBack(choice: number): void {
    const isEarlier =
      this.#next === NONE ||
      (this.#bumpedAt[choice] as number) > (this.#bumpedAt[this.#next] as number);
    if (isEarlier) this.#next = choice;
  }

  /** Moves these choices to the front. All of them must be assigned. */
  bump(choices: readonly number[]): void {
    const at = (choice: number) => this.#bumpedAt[choice] as number;
    for (const choice of choices.toSorted((a, b) => at(a) - at(b))) this.#toFront(choice);
  }

  #toFront(choice: number): void {
    this.#bumpedAt[choice] = ++this.#bumps;
    if (choice === this.#first) return;
    const [before, after] = [this.#before[choice] as number, this.#after[choice] as number];
    if (this.#next === choice) this.#next = after;
    this.#after[before] = after;
    if (after !== NONE) this.#before[after] = before;
    this.#before[choice] = NONE;
    this.#after[choice] = this.#first;
    this.#before[this.#first] = choice;
    this.#first = choice;
  }
}
