import { MAINTENANCE_GAP_MS } from "../../core/faults/maintenance.ts";
import type { ScheduledFault } from "../../core/faults/schedule.ts";
import { roundedNs, type TimeNs } from "../../core/ids.ts";
import { membersOf } from "../../core/values/json.ts";
import { inject, type Lane, type Policy } from "../scheduler/policy.ts";

/** How long after its stop time the last fault of a type still waits for its I/O event. */
const LAST_WAIT_MS = 5_000;

/**
 * Injects one type of fault at the times of a stored schedule. An overdue injection runs as soon as the lane is free,
 * unless its stop time has passed too. Overdue admin operations always run.
 * @param endMs faults that are due to stop at or after this time are left active. Default: all are healed.
 */
export function replay(
  fault: Lane,
  scheduled: readonly ScheduledFault[],
  endMs = Number.POSITIVE_INFINITY,
): Policy {
  const inOrder = scheduled.toSorted((a, b) => a.startAtMs - b.startAtMs);
  const from = (first: number): Policy => ({
    isExact: true,
    next(nowNs, [last]) {
      const at = inOrder.findIndex(
        ({ stopAtMs }, n) => n >= first && (fault.isAdminOperation || roundedNs(stopAtMs) > nowNs),
      );
      const own = inOrder[at];
      if (!own || (own.startAtMs >= endMs && !fault.isAdminOperation)) return { kind: "done" };
      const { at: moment, startAtMs, stopAtMs } = own;
      const withinMs = (inOrder[at + 1]?.startAtMs ?? stopAtMs + LAST_WAIT_MS) - startAtMs;
      const value = moment ? { ...membersOf(own.value), at: moment, withinMs } : own.value;
      const healAt = (_: TimeNs, completedNs: TimeNs): TimeNs | null => {
        if (stopAtMs >= endMs || fault.isAdminOperation) return null;
        return roundedNs(stopAtMs) + (moment ? completedNs - roundedNs(startAtMs) : 0);
      };
      const restedNs =
        last && fault.name === "maintenance" ? last.dueNs + roundedNs(MAINTENANCE_GAP_MS) : 0;
      const atNs = Math.max(roundedNs(startAtMs), restedNs);
      return inject({ fault, value, atNs, healAt }, from(at + 1));
    },
  });
  return from(0);
}
