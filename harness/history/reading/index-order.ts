import { UsageError } from "../../core/errors.ts";

/** Watches the indexes that operations of a file have: where they do not grow, lines are in disorder or there twice. */
export class IndexOrder {
  readonly #file: string;
  #latest = -1;

  constructor(file: string) {
    this.#file = file;
  }

  /** @throws UsageError for one that is not greater than those before it. */
  follow(index: number, line: number): void {
    if (index <= this.#latest)
      throw new UsageError(
        `${this.#file}:${line}: index ${index} does not come after index ${this.#latest} of the operation before`,
        {
          hint: "Put the lines in the order in which they were recorded, each once, or leave out the indexes.",
        },
      );
    this.#latest = index;
  }
}
