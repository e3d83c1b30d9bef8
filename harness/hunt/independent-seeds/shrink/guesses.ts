/**
 * Shrinking passes that guess the end result of another pass, which would need many runs to get there.
 * An operation is "named" if the finding refers to it. "Noise" is the run's randomness, such as delays and lost packets.
 */
import { isDeepStrictEqual } from "node:util";
import type { ScheduledFault, ScheduledOperation } from "../../../core/faults/schedule.ts";
import { ddminInBatches } from "../../ddmin.ts";
import { LONG_OUTAGE_MS, mapTimes } from "../outages.ts";
import { tryEach } from "./contents.ts";
import { otherNoise, type Search } from "./search.ts";
import { QUIET } from "./simpler.ts";
import { GAP_MS, longestGaps, SHORTEST_MS } from "./times.ts";

const ALL_QUIET = Object.assign({}, ...QUIET);
const CRASHES = ["kill", "power-loss", "terminate"];
/** How many crashes {@link guessSmallest} tries, and after how many effects it tries each. */
const MOST_CRASHES = 2;
const MOST_EFFECTS = 2;
/** The I/O event of a crash may have belonged to an operation that is gone, so only the first attempts wait for it. */
const ATTEMPTS_AT_IO_EVENT = 2;
/** A finding with fewer operations needs them all. */
const MANY_NAMED = 3;
const TICK_MS = 0.001;
/** Operations that start this shortly before a fault or the violation are the most likely to be involved. */
const NEAR_MS = 100;
/** The numbers of operations that {@link keepNeighbors} tries. */
const NEIGHBORHOODS = [5, 10, 20];
const HIGH_LOSS_PPM = 150_000;

/**
 * Runs only the operations that the finding names, first without faults, and then with one crash right after one of
 * their effects. The crash has to move, because operations are faster once the others are gone.
 * If the run has no crash, its faults stay as they are.
 */
export async function guessSmallest(search: Search, noiseCount: number): Promise<void> {
  const { plan, runs, schedule } = search;
  const named = namedOperations(search);
  const operations = selectedAndLast(search, (it) => named.includes(it));
  const [first] = named;
  if (first === undefined) return;
  const crashes = nearestCrashes(schedule.faults, first.atMs);
  for (let attempt = 0; attempt < noiseCount; attempt++) {
    const isQuiet = attempt % 2 === 0;
    const withFaults = (faults: readonly ScheduledFault[]) => ({
      ...(isQuiet && ALL_QUIET),
      noiseSeed: otherNoise(plan.noiseSeed, runs + attempt),
      schedule: { ...schedule, operations, faults },
    });
    const keepsFaults = attempt > 0 && crashes.length === 0;
    if (await search.try(withFaults(keepsFaults ? schedule.faults : []))) return;

    // That run shows when the effects happen. Nothing would see the result of a crash after the last one.
    const effectsAtMs = (search.lastResult.effectsAtMs ?? []).slice(0, -1);
    const movedCrashes = crashes.flatMap(({ at: ioEvent, ...crash }) => {
      const timed = afterLastEffects(crash, effectsAtMs);
      if (!ioEvent || attempt >= ATTEMPTS_AT_IO_EVENT) return timed;
      return [{ ...movedTo(crash, first.atMs), at: ioEvent }, ...timed];
    });
    const candidates = movedCrashes.map((crash) => withFaults([crash]));
    if ((await search.tryFirst(candidates)) !== null) return;
  }
}

/** Of the crashes after a time and the faults at I/O events, those closest to that time, with at most one of each type. */
function nearestCrashes(faults: readonly ScheduledFault[], atMs: number): ScheduledFault[] {
  const distanceOf = ({ startAtMs }: ScheduledFault): number => Math.abs(startAtMs - atMs);
  const nearestFirst = faults
    .filter(({ at, fault, startAtMs }) => at || (CRASHES.includes(fault) && startAtMs > atMs))
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const isFirstOfType = (crash: ScheduledFault): boolean =>
    crash === nearestFirst.find(({ fault }) => fault === crash.fault);
  return nearestFirst.filter(isFirstOfType).slice(0, MOST_CRASHES);
}

/** Copies of a crash that each start right after an effect that it could have interrupted, the latest first. */
function afterLastEffects(crash: ScheduledFault, effectsAtMs: readonly number[]): ScheduledFault[] {
  const last = effectsAtMs.filter((ms) => ms < crash.stopAtMs + NEAR_MS).slice(-MOST_EFFECTS);
  return last.reverse().map((ms) => movedTo(crash, toTick(ms + TICK_MS)));
}

function movedTo(fault: ScheduledFault, startAtMs: number): ScheduledFault {
  return { ...fault, startAtMs, stopAtMs: toTick(startAtMs + fault.stopAtMs - fault.startAtMs) };
}

/** Of several long outages, keeps the last one before the violation. Keeps the operations on the named keys, or else those near it. */
export async function keepOneOutage(search: Search): Promise<void> {
  const { plan, result, schedule } = search;
  const outage = schedule.faults.findLast((it) => it.startAtMs <= (result.violatedAtMs ?? 0));
  if (!plan.longOutage?.count || !outage || schedule.faults.length < 2) return;
  const named = namedOperations(search);
  const isNear = ({ atMs }: ScheduledOperation): boolean =>
    atMs > outage.startAtMs - LONG_OUTAGE_MS && atMs < outage.stopAtMs + LONG_OUTAGE_MS;
  const lists = [
    selectedAndLast(
      search,
      (op) => isNear(op) && named.some(({ key }) => isDeepStrictEqual(key, op.key)),
    ),
    selectedAndLast(search, isNear),
  ];
  await tryEach(search, lists, (operations) => ({ operations, faults: [outage] }));
}

/** Keeps all faults, and only the named operations, or else those just before them, a fault or the violation. */
export async function keepNear(search: Search): Promise<void> {
  const { result, schedule } = search;
  const named = namedOperations(search);
  const times = [
    ...named.map(({ atMs }) => atMs),
    ...schedule.faults.map(({ startAtMs }) => startAtMs),
    result.violatedAtMs ?? 0,
  ];
  const lists = [
    selectedAndLast(search, (it) => named.includes(it)),
    selectedAndLast(search, ({ atMs }) => times.some((ms) => ms - NEAR_MS <= atMs && atMs <= ms)),
  ];
  await tryEach(search, lists, (operations) => ({ operations }));
}

/**
 * Keeps only the few operations that start closest to the named ones, on the same keys. A race needs such neighbors and
 * lucky timing, and many tries of a short run cost less than a few of a long one. A short run has few packets, so the
 * network's delay and loss become more severe, if it has any.
 */
export async function keepNeighbors(search: Search): Promise<void> {
  const { plan, result, schedule } = search;
  const named = namedOperations(search);
  const distanceOf = ({ atMs }: ScheduledOperation): number =>
    Math.min(...named.map((it) => Math.abs(it.atMs - atMs)));
  const nearest = schedule.operations
    .filter(({ atMs }) => atMs <= (result.violatedAtMs ?? 0))
    .filter(({ key }) => named.some((it) => isDeepStrictEqual(it.key, key)))
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const sizes = NEIGHBORHOODS.filter((size) => 2 * size <= schedule.operations.length);
  const lossPpm = plan.lossPpm > 0 ? Math.max(plan.lossPpm, HIGH_LOSS_PPM) : 0;
  const latency =
    plan.latency.meanMs > 0 ? { ...plan.latency, kind: "exponential" as const } : plan.latency;
  const changes = sizes.map((size) => {
    const operations = schedule.operations.filter((it) => nearest.slice(0, size).includes(it));
    return { latency, lossPpm, schedule: { ...schedule, operations } };
  });
  if (named.length > 0) await search.tryFirst(changes);
}

/** Removes the other operations before the named ones, because a large candidate without a named one hardly ever fails. */
export async function dropUnnamedFirst(search: Search): Promise<void> {
  const named = namedOperations(search);
  await dropAmong(search, (it) => !named.includes(it));
  const stillNamed = namedOperations(search);
  if (stillNamed.length >= MANY_NAMED) await dropAmong(search, (it) => stillNamed.includes(it));
}

async function dropAmong(search: Search, mayDrop: (it: ScheduledOperation) => boolean) {
  const all = search.schedule.operations;
  await ddminInBatches(all.filter(mayDrop), (subsets) =>
    tryEach(search, subsets, (kept) => ({
      operations: all.filter((it) => !mayDrop(it) || kept.includes(it)),
    })),
  );
}

/** The last operation waits for effects or reads the state, so most failures need it. */
function selectedAndLast({ schedule }: Search, isKept: (it: ScheduledOperation) => boolean) {
  return schedule.operations.filter((it, at, all) => isKept(it) || at === all.length - 1);
}

/** An operation starts later than scheduled if its client is busy, so this is only a good guess. */
function namedOperations({ plan, result, schedule }: Search): readonly ScheduledOperation[] {
  return (result.named ?? []).flatMap(
    ({ atMs, process }) =>
      schedule.operations.findLast(
        (it) => it.thread === process % plan.concurrency && it.atMs <= atMs,
      ) ?? [],
  );
}

/** Removes all kinds of noise at once. */
export async function quietAll(search: Search): Promise<void> {
  await search.try(ALL_QUIET);
}

/** Makes all faults as short as possible at once. */
export async function briefFaults(search: Search): Promise<void> {
  const faults = search.schedule.faults.map((it) => ({
    ...it,
    stopAtMs: Math.min(it.stopAtMs, Math.ceil(it.startAtMs) + SHORTEST_MS),
  }));
  await search.try({ schedule: { ...search.schedule, faults } });
}

/** Closes all gaps at once, or else only the one at the start. */
export async function closeAllGaps(search: Search): Promise<void> {
  const { plan, schedule } = search;
  const all = longestGaps(schedule, plan);
  const changes = [all, all.filter(({ fromMs }) => fromMs === 0)].map((gaps) => {
    const moved = (ms: number): number => {
      let movedMs = ms;
      for (const gap of gaps) if (gap.fromMs < ms) movedMs -= Math.floor(gap.lengthMs - GAP_MS);
      return toTick(movedMs);
    };
    return { timeLimitMs: moved(plan.timeLimitMs), schedule: mapTimes(schedule, moved) };
  });
  await search.tryFirst(changes);
}

/** Rounds all times to milliseconds at once. */
export async function roundAll(search: Search): Promise<void> {
  await search.try({ schedule: mapTimes(search.schedule, Math.round) });
}

/** Sums of fractions would otherwise put times such as 20.239000000000033 into the plan. */
function toTick(ms: number): number {
  return Math.round(1_000 * ms) / 1_000;
}
