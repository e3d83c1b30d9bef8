import { UsageError } from "../../core/errors.ts";
import { exactNumber } from "../../core/exact.ts";
import { isJsonArray, type Json, type JsonObject } from "../../core/json.ts";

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

/** @throws UsageError for a value that is no object, or that is nested too deeply. */
export function recordOfJson(value: Json, line: number, file: string): JsonObject {
  if (typeof value !== "object" || value === null || isJsonArray(value))
    throw notAnOperation(file, line, "operation: it is no object", JSON.stringify(value));
  if (isDeeperThan(value, DEEPEST))
    throw new UsageError(`${file}:${line}: values nested more than ${DEEPEST} deep`, {
      hint: "No checker goes down as deep. Is this a history?",
    });
  return value;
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
