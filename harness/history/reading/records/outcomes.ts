import { isOpType, type OpType } from "../../../core/history/op.ts";
import { wordOf } from "../../../core/values/exact.ts";
import type { Json } from "../../../core/values/json.ts";
import { plainName } from "./field-names.ts";

/** A completion whose word does not say how the operation ended. */
export const RETURNED = "returned";

/** `error` is `info` because an error alone does not prove that the operation had no effect. */
const WORDS: readonly (readonly [OpType | typeof RETURNED, string])[] = [
  ["invoke", "invoke invoked invocation call start begin request"],
  [RETURNED, "return returned response end complete completed completion done"],
  ["ok", "ok success succeeded successful committed"],
  ["fail", "fail failed failure aborted rejected"],
  ["info", "info unknown timeout timedout indeterminate maybe pending crashed error"],
];

const TYPES = new Map(
  WORDS.flatMap(([type, words]) => words.split(" ").map((word) => [word, type] as const)),
);

/** What the word in a `type` or `status` field means. */
export function typeNamed(value: Json | undefined): OpType | typeof RETURNED | undefined {
  if (typeof value !== "string") return undefined;
  const word = wordOf(value);
  return isOpType(word) ? word : TYPES.get(plainName(word));
}

/** A boolean, also as databases and spreadsheets export it: `t` and `f`, `yes` and `no`, or 1 and 0. */
export function flagIn(value: Json | undefined, allowsDigits = true): boolean | undefined {
  if (typeof value === "boolean") return value;
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const flag = FLAGS.get(String(value).toLowerCase());
  return allowsDigits || Number.isNaN(Number(value)) ? flag : undefined;
}

const FLAGS = new Map([
  ..."true t yes y 1".split(" ").map((word) => [word, true] as const),
  ..."false f no n 0".split(" ").map((word) => [word, false] as const),
]);

/** What an error says about an operation whose record has no outcome of its own. */
export function errorMeaning(error: Json | undefined): "none" | "no-key" | "refused" | "unclear" {
  if (error === undefined || error === null || flagIn(error) === false) return "none";
  if (typeof error !== "string") return "unclear";
  const word = plainName(error).replace(/^err(?!or)/, "");
  if (word === "" || word === "ok" || word === "<nil>") return "none";
  if (/^(?:nokey|(?:key)?notfound|keydoesnotexist)$/.test(word)) return "no-key";
  return word === "preconditionfailed" || word === "version" ? "refused" : "unclear";
}

const READS = new Set(
  "read final-read strong-read get r txn dequeue drain pop poll generate scan range".split(" "),
);
const WRITES = new Set("write put w cas append add enqueue push transfer send txn".split(" "));

/** Operations whose result is in the value of their completion. */
export function isRead(f: string): boolean {
  return READS.has(f);
}

const OTHERS = new Set(
  `delete create remove contains broadcast acquire release lock unlock try-acquire try-lock inc dec increment decrement
   assign subscribe crash init preload drop submit receive ack nack list transaction echo watch poll-watches leader`.split(
    /\s+/,
  ),
);

/** Whether some built-in checker has an operation of this name. */
export function isKnownOperation(f: string): boolean {
  return READS.has(f) || WRITES.has(f) || OTHERS.has(f);
}

/** Operations that mean nothing without an argument. */
export function isWrite(f: string): boolean {
  return WRITES.has(f);
}
