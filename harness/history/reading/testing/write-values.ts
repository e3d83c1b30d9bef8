import { elementsOf, pairsOf } from "../../../core/values/exact.ts";
import { isJsonArray, type Json } from "../../../core/values/json.ts";

/** Serializes a value as other programs do, with long integers as plain JSON numbers. */
export function asJsonText(value: Json): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (isJsonArray(value)) return `[${value.map(asJsonText).join(",")}]`;
  if (typeof value["#exact"] === "string") return value["#exact"];
  const members = Object.entries(value).map(
    ([name, part]) => `${JSON.stringify(name)}:${asJsonText(part)}`,
  );
  return `{${members.join(",")}}`;
}

/** Prints a value as Clojure does. `reversed` reverses the order of sets and maps. */
export function asEdnText(value: Json, reversed = false): string {
  if (value === null) return "nil";
  if (typeof value === "string") return /^:[\w/]+$/.test(value) ? value : JSON.stringify(value);
  if (typeof value !== "object") return String(value);
  if (!isJsonArray(value) && typeof value["#exact"] === "string") return value["#exact"];
  const inner = (parts: readonly Json[]) => parts.map((part) => asEdnText(part, reversed));
  const order = <T>(parts: readonly T[]) => (reversed ? [...parts].reverse() : parts);
  if (isJsonArray(value)) return `[${inner(value).join(" ")}]`;
  const elements = elementsOf(value);
  if (elements !== null) return `#{${order(inner(elements)).join(" ")}}`;
  const pairs = Array.isArray(value["#map"]) ? (pairsOf(value) ?? []) : Object.entries(value);
  return `{${order(pairs.map((pair) => inner(pair).join(" "))).join(", ")}}`;
}
