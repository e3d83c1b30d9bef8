import type { Schedule, ScheduledFault } from "../../core/faults/schedule.ts";
import type { Plan } from "../../core/plans/plan.ts";

/** No fault of an ordinary seed of a service lasts this long. */
export const LONG_OUTAGE_MS = 5_000;
/** For runs that only need to tell a healthy system from one that hangs. */
export const BRIEF_WAIT = { recoveryTimeoutMs: 75_000 } satisfies Partial<Plan>;

/** The longest fault of a plan with a long outage. */
export function outageOf({ longOutage, schedule }: Plan): ScheduledFault | undefined {
  const [longest] = schedule?.faults.toSorted((a, b) => lengthOf(b) - lengthOf(a)) ?? [];
  return longOutage && longest && lengthOf(longest) > LONG_OUTAGE_MS ? longest : undefined;
}

export function lengthOf({ startAtMs, stopAtMs }: ScheduledFault): number {
  return stopAtMs - startAtMs;
}

/** Cuts the end of an outage out of the schedule, with its operations. Everything after it moves up. */
export function withOutageOf(schedule: Schedule, outage: ScheduledFault, ms: number): Schedule {
  const [fromMs, toMs] = [outage.startAtMs + ms, outage.stopAtMs];
  const early = (atMs: number): number =>
    atMs < toMs ? Math.min(atMs, fromMs) : atMs - toMs + fromMs;
  const operations = schedule.operations.filter(({ atMs }) => atMs < fromMs || atMs >= toMs);
  return mapTimes({ ...schedule, operations }, early);
}

export function mapTimes(schedule: Schedule, change: (ms: number) => number): Schedule {
  const { operations, faults } = schedule;
  return {
    ...schedule,
    operations: operations.map((each) => ({ ...each, atMs: change(each.atMs) })),
    faults: faults.map((each) => ({
      ...each,
      startAtMs: change(each.startAtMs),
      stopAtMs: change(each.stopAtMs),
    })),
  };
}
