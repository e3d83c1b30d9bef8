import type { Position } from "../../core/op.ts";

/** Remembers which line each operation stands on, at the cost of the gaps alone: blank lines, mostly. */
export class LinePlaces {
  #count = 0;
  /** From the operation `index` on, lines are so many more than indexes. */
  readonly #gaps: { readonly index: number; readonly more: number }[] = [{ index: 0, more: 1 }];

  /** @returns the index of the operation that stands on this line. */
  add(line: number): number {
    const index = this.#count++;
    const more = line - index;
    if (this.#gaps.at(-1)?.more !== more) this.#gaps.push({ index, more });
    return index;
  }

  positionOf(index: number): Position {
    return { index, line: index + (this.#gaps.findLast((gap) => gap.index <= index)?.more ?? 1) };
  }
}
