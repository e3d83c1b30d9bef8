import type { Schedule, ScheduledFault } from "../../../core/faults/schedule.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { lengthOf, mapTimes, outageOf, withOutageOf } from "../outages.ts";
import type { Search } from "./search.ts";

const SHORT_MS = 1_000;
/** The search for the shortest outage ends when the bounds are within this factor. */
const PRECISION = 1.15;

/** Repeatedly halves each fault's duration, from either end, while the violation remains. */
export async function shortenFaults(search: Search): Promise<void> {
  for (let at = 0; at < search.schedule.faults.length; at++) {
    while (await halve(search, at));
  }
}

/** A fault is not made shorter than this. */
export const SHORTEST_MS = 2;

async function halve(search: Search, at: number): Promise<boolean> {
  const { schedule } = search;
  const fault = schedule.faults[at];
  if (fault === undefined || fault.stopAtMs - fault.startAtMs < 2 * SHORTEST_MS) return false;
  const middleMs = Math.round((fault.startAtMs + fault.stopAtMs) / 2);
  const halves: readonly ScheduledFault[] = [
    { ...fault, stopAtMs: middleMs },
    { ...fault, startAtMs: middleMs },
  ];
  const changes = halves.map((half) => ({
    schedule: { ...schedule, faults: schedule.faults.with(at, half) },
  }));
  return (await search.tryFirst(changes)) !== null;
}

/** The length that a long gap is reduced to. Gaps of up to twice this length are left alone. */
export const GAP_MS = 20;
const GAPS_TRIED = 8;

/** Shortens the longest gaps in which nothing starts or stops: almost entirely, or else by half. */
export async function closeGaps(search: Search): Promise<void> {
  for (let tries = 0, skip = 0; tries < GAPS_TRIED; tries++) {
    const gap = longestGaps(search.schedule, search.plan)[skip];
    if (gap === undefined) return;
    const { fromMs, lengthMs } = gap;
    const shifts = [lengthMs - GAP_MS, Math.floor(lengthMs / 2)];
    if ((await search.tryFirst(shifts.map((ms) => shifted(search, fromMs, ms)))) === null) skip++;
  }
}

interface Gap {
  readonly fromMs: number;
  readonly lengthMs: number;
}

export function longestGaps(
  { operations, faults }: Schedule,
  { timeLimitMs }: Plan,
): readonly Gap[] {
  const moments = [
    0,
    timeLimitMs,
    ...operations.map(({ atMs }) => atMs),
    ...faults.flatMap(({ startAtMs, stopAtMs }) => [startAtMs, stopAtMs]),
  ].sort((a, b) => a - b);
  return moments
    .map((fromMs, at) => ({ fromMs, lengthMs: (moments[at + 1] ?? fromMs) - fromMs }))
    .filter(({ lengthMs }) => lengthMs > 2 * GAP_MS)
    .sort((a, b) => b.lengthMs - a.lengthMs);
}

/** Moves everything after `fromMs` earlier by `byMs`. */
function shifted({ plan, schedule }: Search, fromMs: number, byMs: number): Partial<Plan> {
  const early = (ms: number): number => (ms > fromMs ? ms - byMs : ms);
  return { timeLimitMs: Math.ceil(early(plan.timeLimitMs)), schedule: mapTimes(schedule, early) };
}

/** Rounds times to 100, 10 or 1 ms: first all at once, then separately. */
export async function roundTimes(search: Search): Promise<void> {
  for (const unitMs of [100, 10, 1]) {
    const round = (ms: number): number => Math.round(ms / unitMs) * unitMs;
    if (await search.try({ schedule: mapTimes(search.schedule, round) })) return;
    await roundFaults(search, round);
    if (unitMs < 100) await roundOperations(search, round);
  }
}

async function roundFaults(search: Search, round: (ms: number) => number): Promise<void> {
  for (let at = 0; at < search.schedule.faults.length; at++) {
    const { schedule } = search;
    const fault = schedule.faults[at];
    if (fault === undefined) return;
    const startAtMs = round(fault.startAtMs);
    const rounded = { ...fault, startAtMs, stopAtMs: round(fault.stopAtMs) };
    await search.try({ schedule: { ...schedule, faults: schedule.faults.with(at, rounded) } });
  }
}

async function roundOperations(search: Search, round: (ms: number) => number): Promise<void> {
  const { schedule } = search;
  const operations = schedule.operations.map((each) => ({ ...each, atMs: round(each.atMs) }));
  await search.try({ schedule: { ...schedule, operations } });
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
