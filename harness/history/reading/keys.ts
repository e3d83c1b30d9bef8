import { UsageError } from "../../core/errors.ts";
import { NEMESIS } from "../../core/ids.ts";
import { canonicalJson, isJsonObject, isPair, type Json } from "../../core/values/json.ts";
import type { NamedEntry } from "./processes.ts";
import { isStep } from "./transaction-steps.ts";

export const KEY_PLACES = ["field", "value"] as const;
/** `value`: values are `[key value]`, the tuples of Jepsen's independent keys. */
export type KeyIn = (typeof KEY_PLACES)[number];

/**
 * Extracts keys from values if the history stores them there: every value is a pair, and reads are invoked with `[key nil]`.
 * @param keyIn the value of `--key-in`, if given.
 * @throws UsageError if the history is ambiguous or contradicts `keyIn`.
 */
export function findKeys(
  entries: readonly NamedEntry[],
  file: string,
  keyIn: KeyIn | undefined,
): readonly NamedEntry[] {
  const place = keyIn ?? placeOfKeys(entries, file);
  if (place === "field") return entries;
  return entries.map((entry) => {
    if (entry.process === NEMESIS || entry.value === undefined) return entry;
    const pair = keyAndValue(entry.f, entry.value);
    if (pair === null) throw notKeyed(entry, file);
    return { ...entry, key: pair[0], value: pair[1] };
  });
}

function placeOfKeys(entries: readonly NamedEntry[], file: string): KeyIn {
  const search = new KeySearch();
  for (const entry of entries) {
    const place = search.take(entry);
    if (place !== null) return place;
  }
  if (search.isLikely) return "value";
  const reader = entries.find(({ f, type }) => (f === "read" || f === "cas") && type === "invoke");
  if (search.callCount === 0 || reader === undefined) return "field";
  throw new UsageError(
    `${file}:${reader.line}: every value is a pair, so ${canonicalJson(reader.value ?? null)} could be either a value or a key and its value`,
    {
      hint: "Use --key-in value if the pairs are [key value], or --key-in field if they are plain values.",
    },
  );
}

/** Detects where the keys are, one entry at a time. */
export class KeySearch {
  /**
   * Whether an invocation had `[key nil]` or `[key [nil nil]]`. Keys are then in the values, unless some value is not a
   * pair.
   */
  isLikely = false;
  callCount = 0;

  /** @returns null while the location is undecided. */
  take({ f, key, process, type, value }: NamedEntry): KeyIn | null {
    if (process === NEMESIS || value === undefined) return null;
    const pair = keyAndValue(f, value);
    if (pair === null || key !== undefined || isTransaction(value)) return "field";
    if (isTuple(value) || isTransaction(pair[1])) return "value";
    if (pairOf(value) === null) this.isLikely = true;
    if (type !== "invoke") return null;
    if (f === "cas" && pairOf(pair[1]) === null) return "field";
    this.callCount++;
    if (pair[0] !== null && isPlaceholder(pair[1])) this.isLikely = true;
    return null;
  }
}

/** Splits `[key value]`, and a cas written as `[key from to]`. */
export function keyAndValue(f: string, value: Json): readonly [Json, Json] | null {
  if (f !== "cas" || !Array.isArray(value) || value.length !== 3) return pairOf(value);
  return [value[0], value.slice(1)];
}

/** Accepts a plain pair or a tagged tuple. */
function pairOf(value: Json): readonly [Json, Json] | null {
  const inner = isTuple(value) ? Object.values(value as object)[0] : value;
  return isPair(inner) ? inner : null;
}

function isPlaceholder(value: Json): boolean {
  return value === null || (Array.isArray(value) && value.length > 0 && value.every(isPlaceholder));
}

function isTuple(value: Json): boolean {
  if (!isJsonObject(value)) return false;
  const names = Object.keys(value);
  return names.length === 1 && /^#.*tuple$/i.test(names[0] ?? "");
}

/** `[[:r 1 nil] [:w 2 3]]` is a transaction, not a key and a value. */
function isTransaction(value: Json): boolean {
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}

function notKeyed({ line, value }: NamedEntry, file: string): UsageError {
  return new UsageError(
    `${file}:${line}: value ${canonicalJson(value ?? null)} is not [key value]`,
    {
      hint: "The keys of this history are not in the values. Remove --key-in.",
    },
  );
}
