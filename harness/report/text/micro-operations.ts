import { oneLine, showHidden } from "../../core/text/visible.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";

/** One step of a transaction, such as `["r", key, value]`, `["rp", predicate, rows]` or `["delete", key]`. */
export type MicroOperation = readonly [f: Json, key: Json, value?: Json];

const KINDS: readonly Json[] = ["r", "w", "append", "insert", "delete", "rp"];
const NAME_CHARS = 40;

/** The micro-operations of a transaction, or null if the value is not a transaction. */
export function microOperationsIn(value: Json): readonly MicroOperation[] | null {
  if (!Array.isArray(value) || value.length === 0) return null;
  return value.every(isMicroOperation) ? (value as readonly MicroOperation[]) : null;
}

function isMicroOperation(value: Json): boolean {
  if (!Array.isArray(value) || !KINDS.includes(value[0] ?? null)) return false;
  return value.length === 3 || (value.length === 2 && value[0] === "delete");
}

/** `append 7 1`, `r 7 [1,2]`, `r 6 null`. */
export function microText([f, key, value]: MicroOperation, valueChars = 400): string {
  const name = typeof key === "string" ? oneLine(key, NAME_CHARS) : JSON.stringify(key);
  if (value === undefined) return `${f} ${name}`;
  const result = f === "rp" ? canonicalJson(value) : JSON.stringify(value);
  return `${f} ${name} ${showHidden(oneLine(result, valueChars))}`;
}
