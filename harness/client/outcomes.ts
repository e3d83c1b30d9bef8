import { type Completion, errorName } from "../core/history/op.ts";
import { MALFORMED_REPLY, type Outcome, REJECTED, UNAVAILABLE } from "../core/history/served.ts";
import type { Json } from "../core/values/json.ts";
import type { Body } from "../node/message.ts";
import { CallTimeout, NodeUnreachable } from "./client.ts";

interface ErrorMeaning {
  readonly code: number;
  readonly name: string;
  /** True if the operation definitely did not take effect. */
  readonly definite: boolean;
}

/** Maelstrom's error code for a request that the node cannot serve right now. */
export const TEMPORARILY_UNAVAILABLE = 11;

/** Maelstrom's error codes. This table alone decides whether an error completes as `fail` or `info`. */
export const ERROR_CODES: readonly ErrorMeaning[] = [
  { code: 0, name: "timeout", definite: false },
  { code: 1, name: "node-not-found", definite: true },
  { code: 10, name: "not-supported", definite: true },
  { code: TEMPORARILY_UNAVAILABLE, name: "temporarily-unavailable", definite: true },
  { code: 12, name: "malformed-request", definite: true },
  { code: 13, name: "crash", definite: false },
  { code: 14, name: "abort", definite: true },
  { code: 20, name: "key-does-not-exist", definite: true },
  { code: 21, name: "key-already-exists", definite: true },
  { code: 22, name: "precondition-failed", definite: true },
  { code: 30, name: "txn-conflict", definite: true },
];

/** Looks up an error code. Unknown codes are indefinite. */
export function errorMeaning(code: Json | undefined): ErrorMeaning {
  const known = ERROR_CODES.find((meaning) => meaning.code === code);
  return (
    known ?? { code: typeof code === "number" ? code : -1, name: `error-${code}`, definite: false }
  );
}

/** Whether a reply settles the request's outcome, rather than only the outcome of one retry. */
export function settlesRequest({ type, code }: Body): boolean {
  if (type !== "error") return true;
  return code !== TEMPORARILY_UNAVAILABLE && errorMeaning(code).definite;
}

/** The completion for an error reply. A read-only operation has no effect, so it can always complete as `fail`. */
export function completionOfErrorReply(reply: Body, changesState: boolean): Completion {
  const { definite } = errorMeaning(reply.code);
  const name = errorNameOf(reply);
  const text = reply.text;
  const error = typeof text === "string" ? [name, text] : name;
  return { type: definite || !changesState ? "fail" : "info", error };
}

/** A `DefiniteFailure` can say whether the request was served, and an adapter that a result was unusable, which Maelstrom's codes cannot express. */
function errorNameOf({ code, served, unusable }: Body): string {
  if (unusable === true) return MALFORMED_REPLY;
  if (typeof served !== "boolean") return errorMeaning(code).name;
  return served ? REJECTED : UNAVAILABLE;
}

/** A result of the wrong type or shape. The message names the result, and what was expected. */
export class UnusableResult extends Error {}

/** An operation of several requests must complete with this failure, even if it could continue without that request. */
export function isUnusable(completion: Completion): boolean {
  return errorName(completion) === MALFORMED_REPLY;
}

/** A malformed reply is truncated to this length in the history. */
const MAX_REPLY_CHARACTERS = 200;

/** The completion of an operation that got an unexpected reply, so its outcome is unknown. */
export function completionOfMalformedReply(reply: Body, changesState: boolean): Completion {
  const error = [MALFORMED_REPLY, JSON.stringify(reply).slice(0, MAX_REPLY_CHARACTERS)];
  return { type: changesState ? "info" : "fail", error };
}

/** The completion for a reply that is an error, or is not the reply that the request expects. */
export function completionOfFailure(reply: Body, changesState: boolean): Completion {
  return reply.type === "error"
    ? completionOfErrorReply(reply, changesState)
    : completionOfMalformedReply(reply, changesState);
}

/** The completion of an operation whose call threw. An error is indefinite unless it is known to be definite. */
export function completionOfThrown(thrown: unknown, changesState: boolean): Completion {
  if (thrown instanceof NodeUnreachable) return { type: "fail", error: "unreachable" };
  if (thrown instanceof CallTimeout)
    return { type: changesState ? "info" : "fail", error: "timeout" };
  if (thrown instanceof UnusableResult)
    return { type: changesState ? "info" : "fail", error: [MALFORMED_REPLY, thrown.message] };
  throw thrown;
}

const BACK_OFF_AFTER: ReadonlySet<unknown> = new Set([
  "temporarily-unavailable",
  "unreachable",
  "no-client",
  UNAVAILABLE,
  REJECTED,
]);

/** Whether an operation failed in a way that an immediate retry would probably repeat. */
export function needsBackOff(event: Outcome): boolean {
  return event.type === "fail" && BACK_OFF_AFTER.has(errorName(event));
}
