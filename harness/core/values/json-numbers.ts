import { canonicalJson, type Json } from "./json.ts";

const SMALL_BITS = 0xff;

/** Interns JSON values: assigns ids from 0 in order of first appearance. Equal values share an id. */
export class JsonNumbers {
  readonly values: Json[] = [];
  readonly #plain = new Map<Json, number>();
  /** The ids of arrays and objects, by canonical JSON. */
  readonly #compound = new Map<Json, number>();
  /** The ids of small integers, plus one. Most processes and keys are small integers. */
  readonly #small: number[] = [];

  numberOf(value: Json): number {
    if (typeof value !== "number" || (value & SMALL_BITS) !== value) return this.#lookUp(value);
    while (this.#small.length <= value) this.#small.push(0);
    this.#small[value] ||= this.values.push(value);
    return (this.#small[value] as number) - 1;
  }

  #lookUp(value: Json): number {
    const isCompound = typeof value === "object" && value !== null;
    const numbers = isCompound ? this.#compound : this.#plain;
    const name = isCompound ? canonicalJson(value) : value;
    const known = numbers.get(name);
    if (known !== undefined) return known;
    numbers.set(name, this.values.length);
    return this.values.push(value) - 1;
  }

  textOf(number: number): string {
    const value = this.values[number];
    return value === undefined ? "" : canonicalJson(value);
  }
}
