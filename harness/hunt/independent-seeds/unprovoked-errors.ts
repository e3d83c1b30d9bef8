import { faultCover } from "../../core/faults/fault-cover.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { mockCalls } from "../../core/history/mock-calls.ts";
import { errorName } from "../../core/history/op.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";
import type { System } from "../../system/system.ts";

/** Errors that are the correct response to a request. */
const ANSWERS: readonly unknown[] = [
  ...["key-does-not-exist", "key-already-exists", "precondition-failed"],
  ...["txn-conflict", "abort", "not-supported"],
];
/** The time that any system gets after a heal to reconnect. */
const SETTLE_MS = 500;

/**
 * The errors of operations that no fault was near, each as `operation: error` without its varying values, and with the
 * row of its first operation.
 */
export function unprovokedErrors(
  history: History,
  plan: Plan,
  system: System,
): ReadonlyMap<string, number> {
  if (plan.overload) return new Map();
  const settleNs = (SETTLE_MS + (system.failoverMs ?? 0) + (system.rejoinMs ?? 0)) * NS_PER_MS;
  const ofMocks = mockCalls(history).flatMap(({ call, op: { time } }) =>
    call.fault ? { fromNs: time, toNs: time } : [],
  );
  const isCovered = faultCover([...faultWindows(history), ...ofMocks]);
  const { columns, lines } = history;
  const errors = new Map<string, number>();
  for (let row = 0; row < columns.count; row++) {
    if (["ok", "open"].includes(columns.outcome(row))) continue;
    const error = lines.error(columns.completion(row));
    if (error === undefined || ANSWERS.includes(errorName({ error }))) continue;
    // Lost packets are no fault in the history, but they explain a timeout.
    if (plan.lossPpm > 0 && errorName({ error }) === "timeout") continue;
    if (isCovered(columns.startNs(row) - settleNs, columns.endNs(row))) continue;
    const name = `${columns.f(row)}: ${withoutValues(`${[error].flat().at(-1)}`)}`;
    if (!errors.has(name)) errors.set(name, row);
  }
  return errors;
}
