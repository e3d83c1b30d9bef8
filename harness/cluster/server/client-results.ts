// Reads what the methods of a user's client return. A result that a checker cannot use is never dropped or guessed at.

import { inspect } from "node:util";
import { UnusableResult } from "../../client/outcomes.ts";
import { isJsonObject, type Json, type JsonObject } from "../../core/values/json.ts";
import { isAcknowledgment } from "./response-body.ts";
import { isResponse, throwIfFailed } from "./returned-failures.ts";

const SHOWN_CHARACTERS = 100;
const NOT_FOUND = 404;

export function unusable(method: string, result: unknown, expected: string): UnusableResult {
  const shown =
    typeof result === "string"
      ? `the string ${JSON.stringify(result)}`
      : inspect(result, { breakLength: Number.POSITIVE_INFINITY });
  return new UnusableResult(
    `client.${method} returned ${shown.slice(0, SHOWN_CHARACTERS)}: expected ${expected}`,
  );
}

/** As in the replies of Maelstrom programs, an integer that a number would round becomes a string of digits. */
export function withoutBigint<T>(result: T | bigint): T | number | string {
  if (typeof result !== "bigint") return result;
  return Number.isSafeInteger(Number(result)) ? Number(result) : String(result);
}

/** The result as JSON. @throws UnusableResult if JSON would lose a part: NaN would become null, and a Set `{}`. */
export function jsonResult(method: string, result: unknown): Json {
  const convert = (part: unknown): Json => {
    if (part === undefined || part === null) return null;
    if (typeof part === "bigint") return withoutBigint<never>(part);
    if (typeof part === "string" || typeof part === "boolean" || Number.isFinite(part))
      return part as Json;
    if (Array.isArray(part)) return part.map(convert);
    const { toJSON } = part as { readonly toJSON?: unknown };
    if (typeof toJSON === "function") return convert(toJSON.call(part));
    if (Object.prototype.toString.call(part) !== "[object Object]")
      throw unusable(method, result, "only finite numbers, strings, arrays and plain objects");
    const members = Object.entries(part).filter(([, it]) => it !== undefined);
    return Object.fromEntries(members.map(([name, it]) => [name, convert(it)]));
  };
  return convert(result);
}

/** Workloads never write strings. Reading "5" instead of 5 would look like a value that was never written. */
export function readResult(result: unknown): Json {
  const value = jsonResult("read", result);
  if (typeof value !== "string") return value;
  throw unusable("read", result, "the value with the type it was written with, or null");
}

export function booleanResult(method: string, result: unknown): boolean {
  if (typeof result === "boolean") return result;
  throw unusable(method, result, "true or false");
}

/** Whether the key existed, or undefined if the result only confirms the request. */
export async function deleteResult(result: unknown): Promise<boolean | undefined> {
  if (isResponse(result) && result.status === NOT_FOUND) return false;
  await throwIfFailed(result);
  if (isResponse(result) || isAcknowledgment(result)) return undefined;
  const text = typeof result === "object" ? "" : String(result);
  if (["true", "1", "false", "0"].includes(text)) return text === "true" || text === "1";
  throw unusable("delete", result, "true or 1 if the key existed, false or 0 if not, or nothing");
}

export function scanResult(result: unknown): JsonObject {
  // Go writes an empty map as null, and Lua and PHP as a list.
  if (result === null || (Array.isArray(result) && result.length === 0)) return {};
  const found = jsonResult("scan", result);
  if (isJsonObject(found) && Object.values(found).every((it) => it === null || Number.isFinite(it)))
    return found;
  throw unusable("scan", result, "a plain object of keys and their numbers");
}

/** The fields of the reply, or null if another client holds the lock. */
export function acquireResult(result: unknown): JsonObject | null {
  if (result === null || result === undefined || result === false) return null;
  if (result === true) return {};
  if (typeof result === "object") {
    const { leaseMs, token } = result as Readonly<Record<string, unknown>>;
    // Any other field may be a token under another name, or a refusal.
    if ("token" in result || "leaseMs" in result || inspect(result) === "{}")
      return jsonResult("acquire", {
        token: token ?? undefined,
        lease_ms: leaseMs ?? undefined,
      }) as JsonObject;
  }
  throw unusable("acquire", result, "{ token, leaseMs }, or null if another client holds the lock");
}
