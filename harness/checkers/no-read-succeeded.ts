import type { History } from "../core/history/history.ts";
import type { Json } from "../core/values/json.ts";
import type { CheckerResult } from "../core/verdicts/verdict.ts";
import { deleteResults } from "./linearizability/delete-results.ts";
import { hasOtherValue } from "./linearizability/translate.ts";

const READS = ["read", "get", "contains", "dequeue", "pop", "poll"];
/** Their success says nothing about the state, unless they are transactions that also read. */
const BLIND = ["write", "put", "append", "add", "remove", "delete", "enqueue", "push", "txn"];
const SETUP = ["init", "preload", "drop"];

const NO_READ = "No read succeeded, so nothing could have shown a violation.";

/** Makes a valid result unknown if clients tried to read, but no operation observed the state. */
export function unlessUnread(history: History, result: CheckerResult): CheckerResult {
  if (result.valid !== true || whyUnread(history) === null) return result;
  const { setAside } = result;
  return {
    valid: "unknown",
    reason: NO_READ,
    ...(setAside && { setAside }),
    details: { isIdle: true },
  };
}

/** Null if an operation observed the state, or if no client tried to read. */
export function whyUnread(history: History): string | null {
  const { columns, lines } = history;
  let isTried = false;
  for (let row = 0; row < columns.count; row++) {
    const [f, outcome, end] = [columns.f(row), columns.outcome(row), columns.completion(row)];
    const value = (outcome === "ok" && lines.value(end)) || lines.value(columns.invoke(row));
    const isRead = READS.includes(f) || hasRead(value);
    if (outcome === "ok" && (isRead || !(BLIND.includes(f) || SETUP.includes(f)))) return null;
    if (
      outcome === "fail" &&
      f === "cas" &&
      hasOtherValue({ type: outcome, error: lines.error(end) })
    )
      return null;
    isTried ||= isRead;
  }
  return isTried && deleteResults(history).size === 0 ? NO_READ : null;
}

function hasRead(value: Json): boolean {
  return (
    Array.isArray(value) &&
    value.some(
      (step) => Array.isArray(step) && ["r", "rp", "read", ":r", ":read"].includes(step[0]),
    )
  );
}
