import { elementsOf, pairsOf } from "../../../core/exact.ts";
import { isJsonArray, type Json } from "../../../core/json.ts";

/** A value as other programs write it in JSON: numbers of any size stand there as they are. */
export function asJsonText(value: Json): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (isJsonArray(value)) return `[${value.map(asJsonText).join(",")}]`;
  if (typeof value["#exact"] === "string") return value["#exact"];
  const members = Object.entries(value).map(
    ([name, part]) => `${JSON.stringify(name)}:${asJsonText(part)}`,
  );
  return `{${members.join(",")}}`;
}

/** A value as Clojure prints it. `turned` puts what has no order the other way round. */
export function asEdnText(value: Json, turned = false): string {
  if (value === null) return "nil";
  if (typeof value === "string") return /^:[\w/]+$/.test(value) ? value : JSON.stringify(value);
  if (typeof value !== "object") return String(value);
  if (!isJsonArray(value) && typeof value["#exact"] === "string") return value["#exact"];
  const inner = (parts: readonly Json[]) => {
    const words = parts.map((part) => asEdnText(part, turned));
    return words;
  };
  const order = <T>(parts: readonly T[]) => (turned ? [...parts].reverse() : parts);
  if (isJsonArray(value)) return `[${inner(value).join(" ")}]`;
  const elements = elementsOf(value);
  if (elements !== null) return `#{${order(inner(elements)).join(" ")}}`;
  const pairs = Array.isArray(value["#map"]) ? (pairsOf(value) ?? []) : Object.entries(value);
  return `{${order(pairs.map((pair) => inner(pair).join(" "))).join(", ")}}`;
}
