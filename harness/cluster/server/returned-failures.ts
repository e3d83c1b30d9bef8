// Functions of a definition should throw when they fail, but `fetch` and others resolve to their failure.

import { inspect } from "node:util";
import type { Json } from "../../core/values/json.ts";
import { reportsFailure } from "./response-body.ts";

const SHOWN_CHARACTERS = 200;
/** The fields in which HTTP libraries put the status, and those in which others put a program's exit code. */
const STATUS_FIELDS = ["status", "statusCode"];
const EXIT_FIELDS = ["exitCode", "status"];

type AnyResponse = Pick<Response, "ok" | "status" | "text">;

/** Also recognizes the responses of other implementations of `fetch`. */
export function isResponse(result: unknown): result is AnyResponse {
  const { ok, status, text }: Partial<AnyResponse> = result ?? {};
  return typeof ok === "boolean" && typeof status === "number" && typeof text === "function";
}

/** @throws if a function returned an error, or a response with an error status. The outcome is then unknown. */
export async function throwIfFailed(result: unknown): Promise<void> {
  if (result instanceof Error) throw result;
  if (!isResponse(result) || result.ok) return;
  const body = await result.text().catch(() => "");
  throw new Error(`HTTP status ${result.status} ${body.slice(0, SHOWN_CHARACTERS)}`.trim());
}

/** Stricter than {@link throwIfFailed}, because no checker would notice that an admin operation did nothing. */
export async function throwIfAdminFailed(result: unknown): Promise<void> {
  // One result for each node or request, from Promise.all.
  for (const part of Array.isArray(result) ? result.filter(isResponse) : [])
    await throwIfFailed(part);
  await throwIfFailed(result);
  if (result === false || (typeof result === "object" && result !== null && showsFailure(result)))
    throw new Error(
      `it returned ${inspect(result, { depth: 1, breakLength: Number.POSITIVE_INFINITY }).slice(0, SHOWN_CHARACTERS)}`,
    );
}

function showsFailure(result: object): boolean {
  const numberIn = (name: string): number => {
    const value: unknown = Reflect.get(result, name);
    return typeof value === "number" ? value : 0;
  };
  const isOfProgram = "stderr" in result;
  return (
    reportsFailure(result as Json) ||
    Reflect.get(result, "ok") === 0 ||
    STATUS_FIELDS.some((name) => numberIn(name) >= 400) ||
    (isOfProgram && EXIT_FIELDS.some((name) => numberIn(name) !== 0))
  );
}
