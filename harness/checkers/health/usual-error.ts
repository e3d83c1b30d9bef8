import type { Operation } from "../../core/history.ts";
import { canonicalJson, type Json } from "../../core/json.ts";

/** What most of these operations ended with, as a sentence to follow another one; empty where none had an error. */
export function usualError(operations: readonly Operation[]): string {
  const counts = new Map<string, number>();
  for (const { completion } of operations) {
    if (completion?.error === undefined) continue;
    const text = textOf(completion.error);
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const [most] = [...counts].sort(([, a], [, b]) => b - a);
  return most === undefined ? "" : ` Most often it was: ${most[0]}`;
}

/** Of a name with an explanation, the explanation. */
function textOf(error: Json): string {
  const words = Array.isArray(error) ? error.at(-1) : error;
  return typeof words === "string" ? words : canonicalJson(error);
}
