import { deriveSeed, random } from "../core/random.ts";
import type { ReasonToRun } from "../core/suites/job-result.ts";
import type { ResultLine } from "../core/suites/results-log.ts";
import { estimateMs } from "./estimate.ts";
import type { SuiteJob } from "./jobs.ts";

/** A job with a seed: one unit of work in a suite run. */
export interface Task {
  /** Unique within the suite run, and unchanged when it resumes after a crash. */
  readonly id: string;
  readonly cell: SuiteJob;
  readonly seed: number;
  readonly why: ReasonToRun;
  readonly estimateMs: number;
}

/** Maximum number of failing seeds to rerun per fingerprint. The fastest failures come first. */
const SEEDS_PER_FINGERPRINT = 4;
/** Maximum number of regression seeds per suite run. The least recently run come first. */
const REGRESSIONS_PER_RUN = 8;
const SEEDS = 2 ** 31;

/**
 * Orders the tasks of a suite run: canaries; seeds that failed on their last run; seeds that failed earlier but now
 * pass; hunts; the least recently run job of each workload and nemesis pair, stalest pair first; then all other jobs, sampled
 * by weight. The order depends only on the arguments, and ignores this suite run's own results.
 */
export function orderOf(
  jobs: readonly SuiteJob[],
  fullLog: readonly ResultLine[],
  runName: string,
): readonly Task[] {
  const log = fullLog.filter((line) => line.runName !== runName);
  const estimates = new Map(jobs.map((cell) => [cell, estimateMs(cell, log)]));
  const task = (cell: SuiteJob, why: ReasonToRun, seed?: number): Task => ({
    id: seed === undefined ? cell.id : `${cell.id}#${seed}`,
    why,
    estimateMs: estimates.get(cell) ?? 0,
    // A known seed runs only once, even if the job normally has several runs.
    cell: seed === undefined ? cell : { ...cell, testCount: 1 },
    seed: seed ?? seedOfJob(runName, cell),
  });
  const regular = jobs.filter(({ hunt, isCanary }) => !isCanary && hunt === undefined);
  const seeds = knownSeeds(regular, log);
  const stalest = stalestOfPairs(regular, log);
  const rest = regular.filter((cell) => !stalest.includes(cell));
  return [
    ...jobs.filter(({ isCanary }) => isCanary).map((cell) => task(cell, "canary")),
    ...failing(seeds).map(({ cell, seed }) => task(cell, "failing", seed)),
    ...regressions(seeds).map(({ cell, seed }) => task(cell, "regression", seed)),
    ...dueHunts(jobs, log).map((cell) => task(cell, "hunt")),
    ...stalest.map((cell) => task(cell, "stalest")),
    ...sampledByWeight(rest, runName).map((cell) => task(cell, "fill")),
  ];
}

/** Derives a job's seed, which differs in every suite run but is known before the job starts. */
export function seedOfJob(runName: string, { id }: SuiteJob): number {
  return deriveSeed(0, "night", runName, id) % SEEDS;
}

/** A seed that failed in an earlier suite run. */
interface KnownSeed {
  readonly cell: SuiteJob;
  readonly seed: number;
  readonly fingerprint: string;
  /** The duration of the seed's fastest failing run. */
  readonly fastestMs: number;
  readonly isFailing: boolean;
  /** The index of the seed's last run in the results log. */
  readonly lastAt: number;
}

function knownSeeds(jobs: readonly SuiteJob[], log: readonly ResultLine[]): readonly KnownSeed[] {
  const byId = new Map(jobs.map((cell) => [cell.id, cell]));
  const known = new Map<string, KnownSeed>();
  log.forEach((line, lastAt) => {
    const cell = byId.get(line.cell);
    if (!cell || line.isExpected || !isConclusive(line)) return;
    const { fingerprint, outcome, result } = line;
    const key = `${line.cell}#${result.seed}`;
    const before = known.get(key);
    if (outcome === "violation" && fingerprint !== null) {
      const fastestMs = Math.min(before?.fastestMs ?? Number.POSITIVE_INFINITY, result.durationMs);
      known.set(key, { cell, seed: result.seed, fingerprint, fastestMs, isFailing: true, lastAt });
    } else if (before) known.set(key, { ...before, isFailing: false, lastAt });
  });
  return [...known.values()];
}

/** Inconclusive and skipped runs give no information about a job. */
function isConclusive({ outcome }: ResultLine): boolean {
  return outcome === "violation" || outcome === "passed";
}

function failing(seeds: readonly KnownSeed[]): readonly KnownSeed[] {
  const counts = new Map<string, number>();
  return seeds
    .filter(({ isFailing }) => isFailing)
    .toSorted((left, right) => left.fastestMs - right.fastestMs)
    .filter(({ fingerprint }) => {
      const count = counts.get(fingerprint) ?? 0;
      counts.set(fingerprint, count + 1);
      return count < SEEDS_PER_FINGERPRINT;
    });
}

function regressions(seeds: readonly KnownSeed[]): readonly KnownSeed[] {
  return seeds
    .filter(({ isFailing }) => !isFailing)
    .toSorted((left, right) => left.lastAt - right.lastAt)
    .slice(0, REGRESSIONS_PER_RUN);
}

/**
 * Of the hunts that take turns, the least recently run is due. Any outcome ends a turn, or a server that cannot start
 * would block the others. A hunt that found a violation is also due, because a seed alone does not repeat its run.
 */
function dueHunts(jobs: readonly SuiteJob[], log: readonly ResultLine[]): readonly SuiteJob[] {
  const lastAt = ({ id }: SuiteJob): number => log.findLastIndex(({ cell }) => cell === id);
  const hunts = jobs.filter(({ hunt }) => hunt !== undefined).sort((a, b) => lastAt(a) - lastAt(b));
  return hunts.filter(
    (job) =>
      job === hunts.find(({ hunt }) => hunt === job.hunt) ||
      log[lastAt(job)]?.outcome === "violation",
  );
}

function stalestOfPairs(
  jobs: readonly SuiteJob[],
  log: readonly ResultLine[],
): readonly SuiteJob[] {
  const lastAt = new Map<string, number>();
  log.forEach((line, at) => {
    if (isConclusive(line)) lastAt.set(line.cell, at);
  });
  const lastOf = ({ id }: SuiteJob): number => lastAt.get(id) ?? -1;
  const pairs = new Map<string, SuiteJob[]>();
  for (const cell of jobs) {
    const pair = JSON.stringify([cell.workload, cell.nemesis]);
    pairs.set(pair, [...(pairs.get(pair) ?? []), cell]);
  }
  return [...pairs.values()]
    .map((members) => ({
      stalest: members.reduce((best, cell) => (lastOf(cell) < lastOf(best) ? cell : best)),
      lastAt: Math.max(...members.map(lastOf)),
    }))
    .toSorted((left, right) => left.lastAt - right.lastAt)
    .map(({ stalest }) => stalest);
}

/** Weighted sampling without replacement (Efraimidis and Spirakis, IPL 97, 2006): the largest u^(1/w) comes first. */
function sampledByWeight(jobs: readonly SuiteJob[], runName: string): readonly SuiteJob[] {
  return jobs
    .map((cell) => {
      const u = (1 + random(0, "fill", runName, cell.id).below(2 ** 30)) / 2 ** 30;
      return { cell, key: Math.log(u) / cell.weight };
    })
    .toSorted((left, right) => right.key - left.key)
    .map(({ cell }) => cell);
}

/** The part of a suite run that one machine executes: `{ index: 2, count: 8 }` for `--shard 2/8`. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Assigns tasks round-robin, so that every shard gets some of the high-priority tasks. */
export function shardOf(tasks: readonly Task[], { count, index }: Shard): readonly Task[] {
  return tasks.filter((_, at) => at % count === index - 1);
}
