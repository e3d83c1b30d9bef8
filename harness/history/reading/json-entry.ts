import { UsageError } from "../../core/errors.ts";
import { exactNumber } from "../../core/values/exact.ts";
import { isJsonObject, type Json, type JsonObject } from "../../core/values/json.ts";

const MAX_DEPTH = 1_000;

/** Matches numbers that JSON.parse might round. */
const LONG_NUMBER = /[\d.]{16}|\d[eE][+-]?\d{3}/;
const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

/** Parses JSON without rounding numbers. Returns the error for invalid JSON. */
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

/** @throws UsageError if the value is not an object or is nested too deeply. */
export function recordOfJson(value: Json, line: number, file: string): JsonObject {
  if (!isJsonObject(value))
    throw notAnOperation(file, line, "an operation must be an object", JSON.stringify(value));
  if (isDeeperThan(value, MAX_DEPTH))
    throw new UsageError(`${file}:${line}: values nested more than ${MAX_DEPTH} deep`, {
      hint: "Checkers do not support such deep values. Check that this file is a history.",
    });
  return value;
}

/** Checkers recurse into values, so unlimited nesting would overflow the stack. */
function isDeeperThan(value: Json, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((inner) => isDeeperThan(inner, levels - 1));
}

/** @param text the invalid line. */
export function notAnOperation(
  file: string,
  line: number,
  problem: string,
  text: string,
  cause?: unknown,
): UsageError {
  const shown = text.length > 200 ? `${text.slice(0, 200)}...` : text;
  return new UsageError(`${file}:${line}: not a history line: ${problem}\n  ${shown}`, {
    cause,
    hint: 'A line looks like {"index":7,"time":1250000,"process":3,"type":"invoke","f":"read","key":"k1","value":null}.',
  });
}
