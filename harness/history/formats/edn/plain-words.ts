import { elementsOf, pairsOf, wordOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";

/**
 * Converts keywords to strings and sets to lists. Used for errors and nemesis values, which are displayed but never
 * compared.
 */
export function plainWords(value: Json): Json {
  if (typeof value !== "object" || value === null) return wordOf(value);
  const elements = elementsOf(value);
  if (elements !== null) return elements.map(plainWords);
  const pairs = pairsOf(value);
  if (pairs === null) return value;
  return Object.fromEntries(pairs.map(([name, part]) => [textOf(name), plainWords(part)]));
}

function textOf(name: Json): string {
  return typeof name === "string" ? wordOf(name) : canonicalJson(name);
}

/** Converts the micro-operation names in `[[:append 4 1] [:r 4 nil]]` to strings. Other values are unchanged. */
export function withPlainNames(value: Json): Json {
  if (!Array.isArray(value) || !Array.isArray(value.at(-1))) return value;
  if (value.length === 2 && !Array.isArray(value[0])) return [value[0], withPlainNames(value[1])];
  // One known name is enough, so that an error names the unknown micro-operation and not its neighbor.
  const areSteps = value.every((part) => Array.isArray(part) && typeof part[0] === "string");
  if (!areSteps || !value.some((part) => TRANSACTION_NAMES.includes(part[0]))) return value;
  return value.map(([name, ...more]) => [wordOf(name), ...more]);
}

const TRANSACTION_NAMES: readonly Json[] = [":r", ":w", ":append", ":insert", ":delete", ":rp"];
