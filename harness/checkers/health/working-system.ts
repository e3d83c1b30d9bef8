import { isMomentary } from "../../core/faults/fault-types.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { NS_PER_S } from "../../core/ids.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { invokedIndex } from "./excused.ts";

/**
 * Says so if every fault was over before the system first worked: such faults had no data to lose and no request to
 * disturb. A system works once it acknowledges a write, or any operation if the run has no successful write.
 * @param runsPrograms the operations are programs, which can work for the whole run before they complete.
 */
export function faultsTooEarly(history: History, runsPrograms = false): NotTested | null {
  const first = firstSuccess(history, runsPrograms);
  const records = faultRecords(history);
  const ends = records.flatMap(({ op, record: { fault, outcome } }, at) => {
    if (outcome !== "installed") return [];
    if (isMomentary(fault)) return op.index;
    const heal = records
      .slice(at)
      .find(({ record }) => record.fault === fault && record.outcome === "healed");
    // A node that restarts early can serve before the heal of the others is recorded.
    return heal ? invokedIndex(heal.op, history) : Infinity;
  });
  if (first === null || ends.length === 0 || ends.some((end) => first.index < end)) return null;
  return {
    kind: "no-operations",
    message: `No fault met a working system: the first ${first.what} succeeded ${(first.timeNs / NS_PER_S).toFixed(1)} s into the run, after the last fault.`,
    hint: "If the system starts slowly, give it a ready probe that waits until it serves. Otherwise raise --time-limit or --fault-interval.",
  };
}

function firstSuccess(history: History, runsPrograms: boolean) {
  const { columns, lines } = history;
  const first = { write: Infinity, operation: Infinity };
  // Rows are in the order of their invocations.
  for (let row = 0; row < columns.count && columns.invoke(row) < first.write; row++) {
    if (columns.outcome(row) !== "ok") continue;
    const invoke = columns.invoke(row);
    const at = runsPrograms ? invoke : columns.completion(row);
    const what = isWrite({ f: lines.f(invoke), value: lines.value(invoke) })
      ? "write"
      : "operation";
    first[what] = Math.min(first[what], at);
  }
  const what = first.write < Infinity ? "write" : "operation";
  if (first[what] === Infinity) return null;
  const { index, time } = history.opAt(first[what]);
  return { what, index, timeNs: time };
}
