import type { Schedule, ScheduledFault } from "../../core/faults/schedule.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { random } from "../../core/random.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { mapTimes } from "../independent-seeds/outages.ts";
import { otherNoise } from "../independent-seeds/shrink/search.ts";
import { simulate } from "../simulate.ts";
import type { Subject } from "../subject.ts";

/** A plan with a fixed schedule. */
export type ScheduledPlan = Plan & { readonly schedule: Schedule };

/** The idle time before the final operations, apart from the system's own time to fail over and rejoin. */
export const SETTLE_MS = 2_000;
/** The most by which each gap between two times changes. */
const SPREADS_MS = [0, 0, 1, 5, 20, 100];
/** The largest part of the nearby plans that moves faults to other I/O events. */
const MOVED_SHARE = 2 / 3;
const EVENTS_PER_SITE = 3;

/**
 * The plan, and then plans like it, `count` in all. An edit of the program moves its events in time, and can add or
 * remove some. So each fault is also tried at the other I/O events of today's program, and everything at other times.
 */
export async function* nearbyPlans(
  plan: ScheduledPlan,
  subject: Subject,
  count: number,
): AsyncGenerator<ScheduledPlan> {
  yield plan;
  const lists: (readonly ScheduledPlan[])[] = [];
  for (const at of plan.schedule.faults.keys()) lists.push(await withMovedFault(plan, at, subject));
  const moved = lists
    .flatMap((list) => [...list.entries()])
    .sort(([a], [b]) => a - b)
    .slice(0, Math.floor(MOVED_SHARE * count))
    .map(([, each]) => each);
  for (let n = 1; n < count; n++) yield (n % 3 !== 1 && moved.shift()) || withOtherTimes(plan, n);
}

/** The plans that tie one fault to an I/O event of its nodes. The nearest event of each site comes first. */
export async function withMovedFault(
  plan: ScheduledPlan,
  index: number,
  subject: Subject,
): Promise<readonly ScheduledPlan[]> {
  if (!traitsOf(subject.system).isOpaque) return [];
  const { faults } = plan.schedule;
  const fault = faults[index] as ScheduledFault;
  const withFaults = (others: readonly ScheduledFault[]): ScheduledPlan => ({
    ...plan,
    timeLimitMs: Math.max(plan.timeLimitMs, Math.ceil(others[index]?.stopAtMs ?? 0) + SETTLE_MS),
    schedule: { ...plan.schedule, faults: others },
  });
  const options = { subject, ioEvents: true, onlyInvariants: true };
  const { ioEvents } = await simulate(withFaults(faults.toSpliced(index, 1)), options);
  const isHit = (node: string | null): boolean => JSON.stringify(fault.value).includes(`"${node}"`);
  const earliestMs = faults.slice(0, index).findLast((it) => it.fault === fault.fault)?.stopAtMs;
  const previousMs = new Map<string, number>();
  const counts = new Map<string, number>();
  const distance = (atMs: number): number => Math.abs(atMs - fault.startAtMs);
  return ioEvents
    .filter(({ node, peer }) => isHit(node) || isHit(peer))
    .map(({ atMs, name: event, node }) => {
      const site = `${node} ${event}`;
      const betweenMs = ((previousMs.get(site) ?? -atMs) + atMs) / 2;
      previousMs.set(site, atMs);
      const startAtMs = rounded(Math.max(betweenMs, earliestMs ?? 0, atMs - SETTLE_MS / 2));
      return { atMs, event, node, site, startAtMs };
    })
    .sort((a, b) => distance(a.atMs) - distance(b.atMs))
    .map((it) => {
      const rank = counts.get(it.site) ?? 0;
      counts.set(it.site, rank + 1);
      return { ...it, rank };
    })
    .filter(({ rank }) => rank < EVENTS_PER_SITE)
    .sort((a, b) => a.rank - b.rank)
    .flatMap(({ event, node, startAtMs }) => {
      const stopAtMs = rounded(startAtMs + fault.stopAtMs - fault.startAtMs);
      return (["after", "before"] as const).map((when) =>
        withFaults(
          faults.with(index, { ...fault, startAtMs, stopAtMs, at: { node, when, event } }),
        ),
      );
    });
}

/** Changes the noise, or the gaps between all times, or both. The order of the times stays. */
export function withOtherTimes(plan: ScheduledPlan, n: number): ScheduledPlan {
  const stream = random(plan.noiseSeed, "nearby", n);
  const spreadUs = 1_000 * (n === 1 ? 0 : stream.pick(SPREADS_MS));
  const changed = new Map<number, number>();
  let [lastMs, nowMs] = [0, 0];
  for (const atMs of timesOf(plan.schedule)) {
    const gapMs = atMs - lastMs;
    nowMs += Math.max(gapMs / 4, gapMs + stream.between(-spreadUs, spreadUs) / 1_000);
    changed.set(atMs, rounded(nowMs));
    lastMs = atMs;
  }
  return {
    ...plan,
    // The noise decides which node leads, and a schedule names its nodes.
    noiseSeed: spreadUs > 0 && stream.chance(1, 2) ? plan.noiseSeed : otherNoise(plan.noiseSeed, n),
    timeLimitMs: Math.max(0, Math.round(plan.timeLimitMs + nowMs - lastMs)),
    schedule: mapTimes(plan.schedule, (atMs) => changed.get(atMs) ?? atMs),
  };
}

/** The distinct times of a schedule, in order. */
export function timesOf({ faults, operations }: Schedule): readonly number[] {
  const ofFaults = faults.flatMap(({ startAtMs, stopAtMs }) => [startAtMs, stopAtMs]);
  return [...new Set([...operations.map(({ atMs }) => atMs), ...ofFaults])].sort((a, b) => a - b);
}

/** The simulator's time is in whole microseconds. */
export function rounded(ms: number): number {
  return Math.round(ms * 1_000) / 1_000;
}
