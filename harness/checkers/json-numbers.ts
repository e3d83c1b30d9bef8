import { canonicalJson, type Json } from "../core/json.ts";

/** Interns JSON values: assigns ids from 0 in order of first appearance. Equal values share an id. */
export class JsonNumbers {
  readonly values: Json[] = [];
  readonly #plain = new Map<Json, number>();
  /** The ids of arrays and objects, by canonical JSON. */
  readonly #compound = new Map<Json, number>();

  numberOf(value: Json): number {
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
