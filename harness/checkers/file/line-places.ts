import type { Position } from "../../core/history/op.ts";

/** Maps operation indexes to line numbers. It stores only the gaps, which are mostly blank lines. */
export class LinePlaces {
  #count = 0;
  /** From operation `index` on, the line number is the index plus `more`. */
  readonly #gaps: { readonly index: number; readonly more: number }[] = [{ index: 0, more: 1 }];

  /** @returns the index of the operation on this line. */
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
