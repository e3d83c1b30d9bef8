import { UsageError } from "../../core/errors.ts";
import { exactNumber } from "../../core/exact.ts";
import { isJsonArray, type Json } from "../../core/json.ts";
import { isOpType } from "../../core/op.ts";
import type { Entry } from "./format.ts";
import { processIn } from "./processes.ts";
import { momentOf } from "./times.ts";

const DEEPEST = 1_000;

/** A text that JSON.parse might round a number of. */
const LONG_NUMBER = /(?:\d\.?){16}|\d[eE][+-]?\d{3}/;
const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

/** JSON with all its numbers exact; an error where it is none. */
export function jsonIn(text: string): Json | SyntaxError {
  try {
    return JSON.parse(LONG_NUMBER.test(text) ? withExactNumbers(text) : text) as Json;
  } catch (thrown) {
    if (thrown instanceof SyntaxError) return thrown;
    throw thrown;
  }
}

function withExactNumbers(text: string): string {
  return text.replace(STRING_OR_NUMBER, (token) =>
    token.startsWith('"') ? token : JSON.stringify(exactNumber(token)),
  );
}

/** An operation that a JSON object describes. @throws UsageError that names file, line and what is wrong. */
export function entryOfJson(value: Json, line: number, file: string): Entry {
  const wrong = (problem: string) => notAnOperation(file, line, problem, JSON.stringify(value));
  if (typeof value !== "object" || value === null || isJsonArray(value))
    throw wrong("operation: it is no object");
  if (isDeeperThan(value, DEEPEST))
    throw new UsageError(`${file}:${line}: values nested more than ${DEEPEST} deep`, {
      hint: "No checker goes down as deep. Is this a history?",
    });
  const { error, f = "txn", key, node, observed, time: moment, type } = value;
  if (!isOpType(type)) throw wrong("type: it must be invoke, ok, fail or info");
  const process = processIn(value.process);
  if (process === null) throw wrong("process: it must be a number or a name");
  if (typeof f !== "string" || f === "") throw wrong("f: it must be a name");
  const time = momentOf(moment);
  if (time === null) throw wrong("time: it must be a whole number of nanoseconds");
  const answeredBy = typeof node === "string" ? node : undefined;
  const found = value.value ?? null;
  const entry = { line, process, type, f, key, value: found, time, node: answeredBy, error };
  const isFinal = (value["final?"] ?? value.final) === true;
  return { ...entry, observed, ...(isFinal && { final: true }) };
}

/** Checkers go down into values by calls within calls, and a value nested without end would exhaust their stack. */
function isDeeperThan(value: Json, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((inner) => isDeeperThan(inner, levels - 1));
}

/** @param text what stands there instead of one. */
export function notAnOperation(
  file: string,
  line: number,
  problem: string,
  text: string,
): UsageError {
  const shown = text.length > 200 ? `${text.slice(0, 200)}...` : text;
  return new UsageError(`${file}:${line}: not a history line: ${problem}\n  ${shown}`, {
    hint: 'A line looks like {"index":7,"time":1250000,"process":3,"type":"invoke","f":"read","key":"k1","value":null}.',
  });
}
