import { UsageError } from "../../core/errors.ts";

/** Checks that the indexes in a file increase. Otherwise lines are out of order or duplicated. */
export class IndexOrder {
  readonly #file: string;
  #latest = -1;

  constructor(file: string) {
    this.#file = file;
  }

  /** @throws UsageError if the index is not greater than the previous one. */
  follow(index: number, line: number): void {
    if (index <= this.#latest)
      throw new UsageError(
        `${this.#file}:${line}: index ${index} does not come after index ${this.#latest} of the operation before`,
        {
          hint: "Restore the recorded order and remove duplicate lines, or remove the indexes.",
        },
      );
    this.#latest = index;
  }
}
