import { exact, exactNumber } from "../../../core/values/exact.ts";
import type { Json } from "../../../core/values/json.ts";

/** `0x1F` and `017`. */
const IN_BASE = /^(?<sign>[+-]?)0(?:[xX](?<hex>[\da-fA-F]+)|(?<octal>[0-7]+))N?$/;
const INTEGER = /^[+-]?\d+N?$/;
const DECIMAL = /^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?(?<isExact>M?)$/;
const RATIO = /^(?<above>[+-]?\d+)\/(?<below>\d+)$/;

/**
 * Parses an EDN token. Numbers compare as in Clojure: 1 equals 1N but not 1.0 or 1M, and 2/4 equals 1/2. A value that
 * JSON cannot represent keeps its text.
 */
export function atomOf(word: string): Json {
  if (word === "nil") return null;
  if (word.startsWith(":")) return word;
  if (word === "true") return true;
  if (word === "false") return false;
  const { hex, octal, sign } = IN_BASE.exec(word)?.groups ?? {};
  if (sign !== undefined)
    return exactNumber(`${sign === "-" ? sign : ""}${BigInt(hex ? `0x${hex}` : `0o${octal}`)}`);
  if (INTEGER.test(word)) return exactNumber(word.replace("+", "").replace("N", ""));
  if (DECIMAL.test(word)) return decimalOf(word);
  const ratio = RATIO.exec(word)?.groups;
  return ratio === undefined
    ? exact(word)
    : ratioOf(BigInt(ratio.above ?? 0), BigInt(ratio.below ?? 1));
}

/** The float 1.0 must stay distinct from the integer 1. */
function decimalOf(word: string): Json {
  if (word.endsWith("M")) {
    const number = exactNumber(word.slice(0, -1).replace("+", ""));
    return exact(`${typeof number === "number" ? number : word.slice(0, -1)}M`);
  }
  const number = Number(word);
  if (!Number.isFinite(number)) return exact("##Inf");
  if (!Number.isInteger(number)) return exactNumber(word.replace("+", ""));
  const text = String(number);
  return exact(text.includes("e") ? text.replace("e", ".0e") : `${text}.0`);
}

function ratioOf(above: bigint, below: bigint): Json {
  let [divisor, rest] = [below, above < 0n ? -above : above];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  if (divisor === 0n) return exact(`${above}/${below}`);
  const [top, bottom] = [above / divisor, below / divisor];
  return bottom === 1n ? exactNumber(String(top)) : exact(`${top}/${bottom}`);
}

/** Applies a map's namespace to a key: `:a` in `#:x{:a 1}` is `:x/a`. The key `:_/a` has no namespace. */
export function qualified(name: Json, namespace: string): Json {
  if (typeof name !== "string" || !name.startsWith(":")) return name;
  if (name.startsWith(":_/")) return `:${name.slice(3)}`;
  return name.includes("/") ? name : `${namespace}/${name.slice(1)}`;
}
