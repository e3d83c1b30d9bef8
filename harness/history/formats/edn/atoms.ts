import { exact, exactNumber } from "../../../core/exact.ts";
import type { Json } from "../../../core/json.ts";

/** `0x1F` and `017`. */
const IN_BASE = /^(?<sign>[+-]?)0(?:[xX](?<hex>[\da-fA-F]+)|(?<octal>[0-7]+))N?$/;
const WHOLE = /^[+-]?\d+N?$/;
const DECIMAL = /^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?(?<isExact>M?)$/;
const RATIO = /^(?<above>[+-]?\d+)\/(?<below>\d+)$/;

/**
 * A word of EDN. Numbers are equal as Clojure has it: 1 is 1N, and neither 1.0 nor 1M; 2/4 is 1/2. What JSON has no word for
 * keeps its text.
 */
export function atomOf(word: string): Json {
  if (word === "nil") return null;
  if (word.startsWith(":")) return word;
  if (word === "true") return true;
  if (word === "false") return false;
  const { hex, octal, sign } = IN_BASE.exec(word)?.groups ?? {};
  if (sign !== undefined)
    return exactNumber(`${sign === "-" ? sign : ""}${BigInt(hex ? `0x${hex}` : `0o${octal}`)}`);
  if (WHOLE.test(word)) return exactNumber(word.replace("+", "").replace("N", ""));
  if (DECIMAL.test(word)) return decimalOf(word);
  const ratio = RATIO.exec(word)?.groups;
  return ratio === undefined
    ? exact(word)
    : ratioOf(BigInt(ratio.above ?? 0), BigInt(ratio.below ?? 1));
}

/** A whole number that is floating is not the whole number. */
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

/** The key `:a` of the map `#:x{:a 1}`, which is `:x/a`; `:_/a` says that it has no namespace. */
export function qualified(name: Json, namespace: string): Json {
  if (typeof name !== "string" || !name.startsWith(":")) return name;
  if (name.startsWith(":_/")) return `:${name.slice(3)}`;
  return name.includes("/") ? name : `${namespace}/${name.slice(1)}`;
}
