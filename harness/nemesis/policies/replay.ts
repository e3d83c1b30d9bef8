import type { ScheduledFault } from "../../core/faults/schedule.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { inject, type Lane, type Policy } from "../scheduler/policy.ts";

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
    next(nowNs) {
      const at = inOrder.findIndex(
        ({ stopAtMs }, n) => n >= first && (fault.isAdminOperation || timeOf(stopAtMs) > nowNs),
      );
      const own = inOrder[at];
      if (!own || (own.startAtMs >= endMs && !fault.isAdminOperation)) return { kind: "done" };
      const { startAtMs, stopAtMs, value } = own;
      const healAt = (): TimeNs | null =>
        stopAtMs < endMs && !fault.isAdminOperation ? timeOf(stopAtMs) : null;
      return inject({ fault, value, atNs: timeOf(startAtMs), healAt }, from(at + 1));
    },
  });
  return from(0);
}

function timeOf(atMs: number): TimeNs {
  return Math.round(atMs * NS_PER_MS);
}
