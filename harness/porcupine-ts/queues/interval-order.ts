import { NONE } from "../register/actions.ts";
import { sortedBy } from "../sorted.ts";

/** A partial order of intervals: an item precedes another if it ends before the other starts. */
export class IntervalOrder {
  readonly #beginAt: Int32Array;
  readonly #endAt: Int32Array;
  readonly #byBegin: Int32Array;
  readonly #byEnd: Int32Array;
  readonly #removed: Uint8Array;
  #admitted = 0;
  #firstEnd = 0;

  constructor(beginAt: Int32Array, endAt: Int32Array) {
    this.#beginAt = beginAt;
    this.#endAt = endAt;
    this.#byBegin = sortedBy(beginAt);
    this.#byEnd = sortedBy(endAt);
    this.#removed = new Uint8Array(beginAt.length);
  }

  get size(): number {
    return this.#beginAt.length;
  }

  /** Returns the next item whose predecessors have all been removed, or NONE. Each item is returned once. */
  admit(): number {
    if (this.#admitted >= this.size) return NONE;
    const item = this.#byBegin[this.#admitted] as number;
    if (this.#firstEnd < this.size) {
      const firstEnd = this.#byEnd[this.#firstEnd] as number;
      if ((this.#endAt[firstEnd] as number) < (this.#beginAt[item] as number)) return NONE;
    }
    this.#admitted++;
    return item;
  }

  remove(item: number): void {
    this.#removed[item] = 1;
    while (this.#firstEnd < this.size && this.#removed[this.#byEnd[this.#firstEnd] as number])
      this.#firstEnd++;
  }
}
