import type { Json } from "../values/json.ts";
import { errorName } from "./op.ts";

/** The error of a request that a working system rejected because of its data, such as an item that is sold out. */
export const REJECTED = "rejected";
/** The error of a request that the system definitely could not serve. */
export const UNAVAILABLE = "unavailable";
/** The error of an operation whose result no checker can use. Such a run is never valid. */
export const MALFORMED_REPLY = "malformed-reply";

/** Errors that are results: they give the checkers a fact about the data. */
const RESULTS: ReadonlySet<unknown> = new Set([
  "key-does-not-exist",
  "key-already-exists",
  "precondition-failed",
  "not-a-member",
]);

/** Definite errors that a working system and a broken one can both return. A plain `DefiniteFailure` is the first. */
const REFUSALS: ReadonlySet<unknown> = new Set([
  "temporarily-unavailable",
  "node-not-found",
  "not-supported",
  "malformed-request",
  "abort",
  "txn-conflict",
  REJECTED,
]);

/** How an operation completed. */
export interface Outcome {
  readonly type: string;
  readonly error?: Json | undefined;
}

/** Whether the operation has a result: it succeeded, or failed as a compare-and-set does. */
export function wasExecuted(outcome: Outcome): boolean {
  return outcome.type === "ok" || (outcome.type === "fail" && RESULTS.has(errorName(outcome)));
}

/** Whether the outcome shows that the system works: it executed the operation, or rejected it because of the data. */
export function wasServed(outcome: Outcome): boolean {
  return wasExecuted(outcome) || (outcome.type === "fail" && errorName(outcome) === REJECTED);
}

/** Whether a failure may be the system's intended response. */
export function mayBeByDesign(outcome: Outcome): boolean {
  return REFUSALS.has(errorName(outcome));
}

/** How client libraries and servers word their own timeouts. */
const TIMEOUT_TEXT = /time(?:d ?)?out|deadline.exceeded/i;

/** Whether the request got no result in time. A definite refusal, such as an abort after a wait for a lock, is a result. */
export function timedOut(outcome: Outcome): boolean {
  const name = errorName(outcome);
  return (
    name === "timeout" ||
    name === "client-timeout" ||
    (name === "crash" && TIMEOUT_TEXT.test(String(outcome.error)))
  );
}

/** Timeout, Misdirected Request, Locked, Failed Dependency, Too Early, Too Many Requests, and nginx's timeout. */
const TRY_LATER_STATUSES = [408, 421, 423, 424, 425, 429, 499];
/** These can be the right response, or the sign of sessions that were lost for good. */
const ACCESS_STATUSES = [401, 403, 407];

/** Whether a failed request with this HTTP status was served. Undefined if the status does not say. */
export function isServedStatus(status: number): boolean | undefined {
  if (status >= 500 || TRY_LATER_STATUSES.includes(status)) return false;
  return status < 400 || ACCESS_STATUSES.includes(status) ? undefined : true;
}
