import { wordOf } from "../../core/values/exact.ts";
import { isJsonArray, type Json } from "../../core/values/json.ts";

/** Whether a value has the form of a micro-operation: `[name, key, value]`, or `["delete", key]`. */
export function isStep(part: Json): part is readonly [string, ...Json[]] {
  if (!isJsonArray(part) || typeof part[0] !== "string") return false;
  return part.length === 3 || (part.length === 2 && wordOf(part[0]) === "delete");
}
