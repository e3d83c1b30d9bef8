import { canonicalJson, isJsonArray, isJsonObject, isKeyword, type Json } from "./json.ts";

/*
 * Encodes values that JSON cannot represent as an object with one member whose name starts with `#`. Such values survive files,
 * `JSON.stringify` and workers, are equal exactly when their JSON is, and never equal a number or a string. Only this module
 * creates them, so each value has one canonical form.
 *
 *     {"#exact":"1700000000000000001"}   a number that JavaScript would round; EDN's 1.0, 1/2, 1.5M, \c and symbols
 *     {"#set":[1,2]}  {"#map":[[1,"a"]]}  {"#inst":"2025-01-01"}   sets, maps with non-string keys, tagged values
 *     ":a"                               a keyword; a string that looks like one is {"#exact":"\":a\""}
 */

/** Parses a JSON number without losing digits. 1, 1.0 and 1e0 are equal. */
export function exactNumber(digits: string): Json {
  const number = Number(digits);
  if (digits.length < 16 && Number.isFinite(number)) return number;
  const text = plainDecimal(digits);
  return Number.isFinite(number) && plainDecimal(String(number)) === text
    ? number
    : { "#exact": text };
}

/** The digits of an integer that is too long for a JavaScript number. Null for other values. */
export function longDigitsOf(value: Json): string | null {
  if (!isJsonObject(value)) return null;
  const text = String(value["#exact"]);
  return /^-?\d+$/.test(text) ? text : null;
}

/** An integer of any size. Null for other values. */
export function wholeNumberOf(value: Json): bigint | null {
  if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : null;
  const digits = longDigitsOf(value);
  return digits === null ? null : BigInt(digits);
}

/** Wraps the source text of a value that JSON cannot represent. */
export function exact(text: string): Json {
  return { "#exact": text };
}

/** Encodes a string from a format that has keywords, so that it never equals a keyword. */
export function textBesideKeywords(text: string): Json {
  return isKeyword(text) ? exact(JSON.stringify(text)) : text;
}

/** Encodes a set, with its elements in canonical order. */
export function setOf(elements: readonly Json[]): Json {
  const byText = new Map(elements.map((element) => [canonicalJson(element), element]));
  return { "#set": [...byText].sort(byFirst).map(([, element]) => element) };
}

/** Encodes a map with keys of any type. */
export function mapOf(pairs: readonly (readonly [Json, Json])[]): Json {
  if (pairs.every((pair): pair is readonly [string, Json] => typeof pair[0] === "string"))
    return Object.fromEntries(pairs);
  const byText = new Map(pairs.map((pair) => [canonicalJson(pair[0]), pair]));
  return { "#map": [...byText].sort(byFirst).map(([, pair]) => pair) };
}

/** The elements of a list or a set; null for anything else. */
export function elementsOf(value: Json): readonly Json[] | null {
  if (typeof value !== "object" || value === null) return null;
  if (isJsonArray(value)) return value;
  const elements = value["#set"];
  return Array.isArray(elements) ? elements : null;
}

/** The entries of a map, with the colon removed from keyword keys. Null for other values. */
export function pairsOf(value: Json): readonly (readonly [Json, Json])[] | null {
  if (!isJsonObject(value)) return null;
  const pairs = value["#map"];
  if (Array.isArray(pairs)) return pairs;
  const names = Object.keys(value);
  if (names.length === 1 && names[0]?.startsWith("#")) return null;
  return names.map((name) => [wordOf(name), value[name] as Json]);
}

/** Removes the colon from a keyword: both `:append` and `append` become `append`. */
export function wordOf(value: string): string;
export function wordOf(value: Json): Json;
export function wordOf(value: Json): Json {
  return typeof value === "string" && isKeyword(value) ? value.slice(1) : value;
}

const DECIMAL = /^(-?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;

/** The canonical form of a decimal number: `1700`, `0.25`, or with an exponent if that would be too long. */
function plainDecimal(text: string): string {
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = DECIMAL.exec(text) ?? [];
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  const significant = digits.replace(/0+$/, "");
  if (significant === "") return "0";
  const zeros = Number(exponent) - fraction.length + digits.length - significant.length;
  if (zeros >= 0 && zeros <= 400) return `${sign}${significant}${"0".repeat(zeros)}`;
  return `${sign}${significant}e${zeros}`;
}

function byFirst([left]: readonly [string, unknown], [right]: readonly [string, unknown]): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
