import { UsageError } from "../../../core/errors.ts";
import { wordOf } from "../../../core/values/exact.ts";
import { isJsonObject, type Json, type JsonObject } from "../../../core/values/json.ts";
import { fieldNamed } from "./field-names.ts";
import type { Layout, Layouts } from "./layout.ts";

/**
 * Porcupine's `Operation` keeps the operation's name, key and value in `Input`, and its result in `Output`. This returns the
 * record with `Input.Key`, `Output.Value` and so on as fields of their own, or null for a record of another shape.
 */
export function flattened(
  record: JsonObject,
  { names }: Layout,
  layouts: Layouts,
): JsonObject | null {
  const input = names.input === undefined ? undefined : record[names.input];
  if (!isJsonObject(input)) return null;
  const holdsKey = (name: string) =>
    layouts.means(`${names.input}.${name}`, "key") || fieldNamed(name) === "key";
  if (names.f !== undefined && !Object.keys(input).some(holdsKey)) return null;
  const flat: Record<string, Json> = {};
  for (const [name, value] of Object.entries(record)) {
    const isNested = name === names.input || name === names.output;
    if (!isNested || !isJsonObject(value) || "#exact" in value) flat[name] = value;
    else
      for (const [inner, part] of Object.entries(value))
        flat[`${wordOf(name)}.${wordOf(inner)}`] = part;
  }
  return flat;
}

/** The numbers of the operations in Porcupine's own key-value model and in that of the MIT 6.5840 labs. */
export const NUMBERED_OPERATIONS: readonly string[] = ["get", "put", "append"];

/** A record of Porcupine's `Operation`, with the place of its call. */
interface Joined<Place> {
  readonly record: JsonObject;
  readonly place: Place;
}

/** Joins Porcupine's `Event` records, a call and a return with the same `Id`, into `Operation` records. */
export class PorcupineEvents<Place extends { readonly line: number }> {
  readonly #file: string;
  readonly #calls = new Map<Json | undefined, Joined<Place>>();
  #count = 0;

  constructor(file: string) {
    this.#file = file;
  }

  static isEvent(record: JsonObject): boolean {
    return (
      typeof record.Kind === "boolean" && "Id" in record && "Value" in record && !("type" in record)
    );
  }

  /** @returns the operation that this event completes. */
  take({ Id, Kind, Value = null, ...more }: JsonObject, place: Place): Joined<Place> | null {
    const call = this.#calls.get(Id);
    if ((call === undefined) === Kind)
      throw new UsageError(
        `${this.#file}:${place.line}: the event with Id ${Id} ${Kind ? "returns without a call" : "is called twice"}`,
        { hint: "Each Id needs one event with Kind false, and then one with Kind true." },
      );
    const time = this.#count++;
    if (call === undefined) {
      this.#calls.set(Id, { record: { ...more, Input: Value, Call: time }, place });
      return null;
    }
    this.#calls.delete(Id);
    return { record: { ...call.record, Output: Value, Return: time }, place: call.place };
  }

  /** The calls that never returned. */
  get pending(): Iterable<Joined<Place>> {
    return this.#calls.values();
  }
}
