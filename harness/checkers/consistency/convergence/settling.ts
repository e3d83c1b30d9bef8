import { faultWindows } from "../../../core/faults/faults.ts";
import type { History } from "../../../core/history/history.ts";
import { harnessNote } from "../../../core/history/notes.ts";
import { NS_PER_MS, type TimeNs } from "../../../core/ids.ts";

/**
 * The time that replicas get to converge after the last change. A bound is needed because no finite history can refute
 * "eventually". Workloads wait this long before their final reads.
 */
export const SETTLE_MS = 5_000;

/** `quietNs` is the end of the last change or fault. From `settledNs` on, reads must return the final state. */
export interface Rest {
  readonly quietNs: TimeNs;
  readonly settledNs: TimeNs;
}

/** @param lastChangeNs when the last mutating operation completed, as seen by its client. */
export function restOf(healedNs: TimeNs, lastChangeNs: TimeNs, settleMs: number): Rest {
  const quietNs = Math.max(healedNs, lastChangeNs);
  return { quietNs, settledNs: quietNs + settleMs * NS_PER_MS };
}

/** Replaces the heal time in a history without timestamps, so that no read counts as settled. */
const NO_TIMES: TimeNs = Number.MAX_VALUE;

/**
 * Returns the time of the last heal or node incident: 0 if there was none, Infinity if a fault was never healed, and
 * `NO_TIMES` if the history has no timestamps.
 */
export function healedAtNs(history: History): TimeNs {
  if (!history.facts.hasTimes) return NO_TIMES;
  const incident = history.nemesisOps.findLast((op) => harnessNote(op)?.note === "incident");
  return faultWindows(history).reduce(
    (latest, { toNs }) => Math.max(latest, toNs ?? Number.POSITIVE_INFINITY),
    incident?.time ?? 0,
  );
}

/** Explains why the final state cannot be checked. @param read the name of the missing operation. */
export function whyNotSettled(healedNs: TimeNs, settleMs: number, read = "read"): string {
  if (healedNs === Number.POSITIVE_INFINITY) return "a fault was still active at the end";
  if (healedNs === NO_TIMES)
    return "the history has no timestamps, so it is unknown how long clients waited before their final reads";
  return `no ${read} began ${settleMs} ms or more after the last change and the last heal`;
}
