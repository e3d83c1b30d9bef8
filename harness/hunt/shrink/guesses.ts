/** Passes that guess the end result of another pass, which would need many runs to get there. */
import { isDeepStrictEqual } from "node:util";
import type { ScheduledFault, ScheduledOperation } from "../../core/faults/schedule.ts";
import { mapTimes } from "../outages.ts";
import { tryEach } from "./contents.ts";
import { ddminInBatches } from "./ddmin.ts";
import { otherNoise, type Search } from "./search.ts";
import { QUIET } from "./simpler.ts";
import { GAP_MS, longestGaps, SHORTEST_MS } from "./times.ts";

const ALL_QUIET = Object.assign({}, ...QUIET);
const CRASHES = ["kill", "power-loss", "terminate"];
/** The number of faults, and of moments for each, that {@link guessSmallest} tries. */
const AIMS = 2;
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
  const operations = withLast(search, (it) => named.includes(it));
  const [first] = named;
  if (first === undefined) return;
  const distanceOf = ({ startAtMs }: ScheduledFault): number => Math.abs(startAtMs - first.atMs);
  const crashes = schedule.faults
    .filter(({ at, fault, startAtMs }) => at || (CRASHES.includes(fault) && startAtMs > first.atMs))
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .filter(({ fault }, position, all) => all.findIndex((it) => it.fault === fault) === position)
    .slice(0, AIMS);
  for (let attempt = 0; attempt < noiseCount; attempt++) {
    const noiseSeed = otherNoise(plan.noiseSeed, runs + attempt);
    const noise = { ...(attempt % 2 === 0 && ALL_QUIET), noiseSeed };
    const under = (...faults: ScheduledFault[]) => ({
      ...noise,
      schedule: { ...schedule, operations, faults },
    });
    const isAimed = attempt === 0 || crashes.length > 0;
    if (await search.try(isAimed ? under() : under(...schedule.faults))) return;
    // Nothing would see the result of a crash after the last operation.
    const effects = (search.lastResult.effectsAtMs ?? []).slice(0, -1);
    const aimed = crashes.flatMap(({ at, ...crash }) => {
      const from = (startAtMs: number) => ({
        ...crash,
        startAtMs,
        stopAtMs: toTick(startAtMs + crash.stopAtMs - crash.startAtMs),
      });
      const before = effects.filter((ms) => ms < crash.stopAtMs + NEAR_MS).slice(-AIMS);
      const timed = before.reverse().map((ms) => from(toTick(ms + TICK_MS)));
      // The I/O event may have belonged to an operation that is gone now.
      return at && attempt < 2 ? [{ ...from(first.atMs), at }, ...timed] : timed;
    });
    if ((await search.tryFirst(aimed.map((crash) => under(crash)))) !== null) return;
  }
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
    withLast(search, (it) => named.includes(it)),
    withLast(search, ({ atMs }) => times.some((ms) => ms - NEAR_MS <= atMs && atMs <= ms)),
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
  for (const isNamed of [false, true]) {
    const all = search.schedule.operations;
    const named = namedOperations(search);
    const isOpen = (it: ScheduledOperation): boolean => named.includes(it) === isNamed;
    if (isNamed && named.length < MANY_NAMED) return;
    await ddminInBatches(all.filter(isOpen), (subsets) =>
      tryEach(search, subsets, (kept) => ({
        operations: all.filter((it) => !isOpen(it) || kept.includes(it)),
      })),
    );
  }
}

/** The last operation waits for effects or reads the state, so most failures need it. */
function withLast({ schedule }: Search, isKept: (it: ScheduledOperation) => boolean) {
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
    const early = (ms: number): number =>
      toTick(
        gaps.reduce(
          (it, gap) => (ms > gap.fromMs ? it - Math.floor(gap.lengthMs - GAP_MS) : it),
          ms,
        ),
      );
    return { timeLimitMs: early(plan.timeLimitMs), schedule: mapTimes(schedule, early) };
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
