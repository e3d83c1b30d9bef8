import { canonicalJson, type Json } from "../../core/values/json.ts";

const UNSEEN = -1;
/** Integers below this limit are looked up in an array, which is faster and smaller than a Map. */
const LARGEST_SMALL = 2 ** 26;

/** Assigns ids from 0 in order of first appearance. Equal values share an id. Ids cannot be mapped back. */
export class Numbering {
  count = 0;
  readonly #others = new Map<string | number | boolean | null | undefined, number>();
  readonly #smallLimit: number;
  #small: Int32Array;

  /** @param smallLimit a lower limit for integers that are looked up in an array, to keep the array small. */
  constructor(smallLimit = LARGEST_SMALL) {
    this.#smallLimit = Math.min(smallLimit, LARGEST_SMALL);
    this.#small = new Int32Array(Math.min(smallLimit, 1_024)).fill(UNSEEN);
  }

  /** Undefined is a value like any other. */
  numberOf(value: Json | undefined): number {
    if (typeof value !== "number" || !(value >= 0 && value < this.#smallLimit) || value % 1 !== 0)
      return this.#otherNumberOf(value);
    if (value >= this.#small.length) this.#grow(value);
    const known = this.#small[value] as number;
    if (known !== UNSEEN) return known;
    this.#small[value] = this.count;
    return this.count++;
  }

  #otherNumberOf(value: Json | undefined): number {
    const isPlain = typeof value === "number" || value === undefined || value === null;
    const name = isPlain ? value : canonicalJson(value);
    const known = this.#others.get(name);
    if (known !== undefined) return known;
    this.#others.set(name, this.count);
    return this.count++;
  }

  #grow(value: number): void {
    const grown = new Int32Array(Math.min(this.#smallLimit, 2 * (value + 1))).fill(UNSEEN);
    grown.set(this.#small);
    this.#small = grown;
  }
}
