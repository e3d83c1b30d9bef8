import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { IntList } from "./int-list.ts";
import { NO_WRITE } from "./transaction-history.ts";

/** Assigns a version number to each pair of a key and a value, counting from 0 across all keys. */
export class Versions {
  readonly keys = new IntList();
  readonly values: Json[] = [];
  /** By version: the first operation that wrote it, or NO_WRITE. */
  readonly writers = new IntList();
  readonly #idsOfKeys: Map<Json, number>[] = [];

  idOf(key: number, value: Json): number {
    while (this.#idsOfKeys.length <= key) this.#idsOfKeys.push(new Map());
    const ids = this.#idsOfKeys[key] as Map<Json, number>;
    const name = nameOf(value);
    const known = ids.get(name);
    if (known !== undefined) return known;
    const version = this.values.push(value) - 1;
    ids.set(name, version);
    this.keys.push(key);
    this.writers.push(NO_WRITE);
    return version;
  }
}

/** A primitive Map key for a value. Strings get a prefix, so they cannot collide with serialized objects. */
function nameOf(value: Json): Json {
  if (typeof value === "string") return `"${value}`;
  return typeof value === "object" && value !== null ? canonicalJson(value) : value;
}
