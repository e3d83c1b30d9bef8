import type { Schedule, ScheduledFault } from "../../core/faults/schedule.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Search } from "./search.ts";
import { mapTimes } from "./times.ts";

/** No fault of an ordinary seed of a service lasts this long. */
export const LONG_OUTAGE_MS = 5_000;
/** For runs that only need to tell a healthy system from one that hangs. */
export const BRIEF_WAIT = { recoveryTimeoutMs: 75_000 } satisfies Partial<Plan>;
const SHORT_MS = 1_000;
/** The search ends when the bounds are within this factor. */
const PRECISION = 1.15;

/** The longest fault of a plan with a long outage. */
export function outageOf({ longOutage, schedule }: Plan): ScheduledFault | undefined {
  const [longest] = schedule?.faults.toSorted((a, b) => lengthOf(b) - lengthOf(a)) ?? [];
  return longOutage && longest && lengthOf(longest) > LONG_OUTAGE_MS ? longest : undefined;
}

export function lengthOf({ startAtMs, stopAtMs }: ScheduledFault): number {
  return stopAtMs - startAtMs;
}

/** Searches for the shortest outage that still fails. This makes all later candidates cheaper. */
export async function shortenOutage(search: Search): Promise<void> {
  for (let passingMs = 0; !search.isOver; ) {
    const outage = outageOf(search.plan);
    if (outage === undefined || lengthOf(outage) <= PRECISION * passingMs) return;
    const ms = passingMs === 0 ? SHORT_MS : Math.round(Math.sqrt(passingMs * lengthOf(outage)));
    if (!(await search.try({ schedule: withOutageOf(search.schedule, outage, ms) })))
      passingMs = ms;
  }
}

/** Cuts the end of an outage out of the schedule, with its operations. Everything after it moves up. */
export function withOutageOf(schedule: Schedule, outage: ScheduledFault, ms: number): Schedule {
  const [fromMs, toMs] = [outage.startAtMs + ms, outage.stopAtMs];
  const early = (atMs: number): number =>
    atMs < toMs ? Math.min(atMs, fromMs) : atMs - toMs + fromMs;
  const operations = schedule.operations.filter(({ atMs }) => atMs < fromMs || atMs >= toMs);
  return mapTimes({ ...schedule, operations }, early);
}
