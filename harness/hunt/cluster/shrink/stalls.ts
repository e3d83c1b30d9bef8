// Shrinks a run with stalls at code sites. Removing one stall changes all that follows, so this first finds the sites
// whose stalls fail again and again, and then looks for a run that fails with one or two stalls there.

import type { History } from "../../../core/history/history.ts";
import { stallsIn } from "../../../core/history/notes.ts";
import { isWrite } from "../../../core/history/operation-types.ts";
import type { Site, Stall } from "../../../core/history/stalls.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import type { StallPolicy } from "../../../core/plans/code-sites.ts";
import { type Plan, withStalls } from "../../../core/plans/plan.ts";
import { cachedTable, KIND, placeOf } from "../../../simulator/code/code.ts";
import { withOtherNoise } from "../../regression/similar-runs.ts";
import type { Shrunk } from "./shrink.ts";
import { type Candidate, type TrialOptions, Trials } from "./trials.ts";

interface Failure {
  readonly plan: Plan;
  readonly atMs: number | undefined;
  readonly history: History;
  /** Those before the wrong result, with the likeliest cause first. */
  readonly suspects: readonly Stall[];
}

interface StallShrinkOptions extends TrialOptions, Failure {
  readonly onSmallest: (candidate: Candidate) => void;
}

const FIRST_SUSPECTS = 3;
const SITE_ROUNDS = 3;
/** A response that was on its way when a stall began has not overtaken it. */
const IN_FLIGHT_NS = 2e6;
/** Only the first tries have a single stall. */
const TRIES = { single: 24, all: 160 } as const;
/** With longer stalls at each of its sites, a task would never finish before the next crash. */
const AMONG_FAULTS_US = 51_000;
const MARGIN_MS = 300;
const RATE_RUNS = 6;
/** The shares of the budget that are kept for the search in time, and then for the failure rate. */
const KEPT = { forTime: 0.45, forRate: 0.1 } as const;

export async function shrinkStalls(options: StallShrinkOptions): Promise<Shrunk> {
  const search = new StallSearch(options);
  const { trials } = search;
  const [{ plan }, budgetMs] = [options, options.leftMs()];
  const original = trials.of(plan);
  trials.reservedMs = KEPT.forTime * budgetMs;
  if (!(await search.fails(withStalls(plan, null)))) await search.narrowSites();
  trials.reservedMs = options.isQuick ? 0 : KEPT.forRate * budgetMs;
  if (plan.faults.length > 0) await search.fails(withoutFaults(search.latest.plan));
  await search.fails(endingAt(search.latest.plan, search.latest.atMs));
  await search.narrowTime();
  await search.dropOne();
  const [{ end }, { smallest }] = [trials, search];
  trials.reservedMs = 0;
  if (smallest === null) return { original, smallest, end, runs: trials.runs };
  // The runs that measure the rate have other noise, and many stalls again.
  const { failure } = smallest;
  await trials.measure(smallest, RATE_RUNS);
  return { original, smallest: Object.assign(smallest, { failure }), end, runs: trials.runs };
}

/** Each step starts from the latest failure. */
class StallSearch {
  readonly trials: Trials;
  smallest: Candidate | null = null;
  latest: Failure;
  readonly #options: StallShrinkOptions;

  constructor(options: StallShrinkOptions) {
    this.#options = this.latest = options;
    this.trials = new Trials(options);
  }

  /** Runs a plan until it has failed, or has had so many runs. */
  async fails(plan: Plan, runs = 1): Promise<boolean> {
    const it = this.trials.of(plan);
    while (it.failures === 0 && it.runs + it.unknowns < runs)
      if (!(await this.trials.run(it))) break;
    if (it.failure === undefined) return false;
    if (it !== this.smallest) this.#options.onSmallest(it);
    this.smallest = it;
    this.latest = { ...it.failure, history: it.failure.execution.history };
    return true;
  }

  /** Ranks the sites again after each failed run. */
  async narrowSites(): Promise<void> {
    const { plan } = this.#options;
    const { window: _, ...policy } = policyOf(plan) as StallPolicy;
    const longestUs = Math.min(
      policy.longestUs,
      plan.faults.length > 0 ? AMONG_FAULTS_US : Infinity,
    );
    const shortestUs = Math.round(longestUs / 4);
    const aimed = {
      ...policy,
      shortestUs,
      longestUs,
      armedPercent: 100,
      firstRunOdds: 1,
      skipOdds: 4,
    };
    const unlocks = sitesAfterUnlocks(this.latest.suspects.slice(0, 2 * FIRST_SUSPECTS));
    // A background task runs seldom, so it gets a second run.
    const failsAtUnlocks = (isBackgroundOnly: boolean) =>
      this.fails(
        withStalls(plan, { ...aimed, isBackgroundOnly, only: unlocks }),
        isBackgroundOnly ? 2 : 1,
      );
    if (unlocks.length > 0 && !(await failsAtUnlocks(true))) await failsAtUnlocks(false);
    const { isBackgroundOnly } = policyOf(this.latest.plan) ?? policy;
    for (let round = 1, count = Infinity; round <= SITE_ROUNDS && count > 1; round++)
      for (const only of partsOf(this.latest, round)) {
        const tried = withStalls(plan, { ...aimed, isBackgroundOnly, only });
        if (only.length >= count || !(await this.fails(tried, round))) continue;
        [round, count] = [0, only.length];
        break;
      }
  }

  /** The tries start just before a suspect. Without faults, most start earlier, which is cheaper. */
  async narrowTime(): Promise<void> {
    const { atMs = Infinity, history, plan, suspects } = this.latest;
    const [first] = stallsIn(history) ?? [];
    if (!first || suspects.length === 0) return;
    const window = { fromMs: policyOf(plan)?.window?.fromMs ?? 0, count: suspects.length };
    if (suspects.length <= 2 && (await this.fails(changed(plan, { window })))) return;
    const likely = suspects.slice(0, FIRST_SUSPECTS);
    const sites = policyOf(plan)?.only ?? sitesOf(likely);
    for (let attempt = 0; attempt < TRIES.all; attempt++) {
      const suspect = likely[attempt % likely.length] as Stall;
      const isSingle = attempt < TRIES.single && (sites.length === 1 || attempt % 2 === 0);
      const lateMs = startMsOf(suspect);
      const isEarly = attempt % 4 !== 0 && plan.faults.length === 0;
      const startMs = isEarly ? Math.min(lateMs, startMsOf(first) + MARGIN_MS) : lateMs;
      // With other noise, a rare site runs a little earlier or later.
      const fromMs = Math.max(0, startMs - ((attempt * 37) % MARGIN_MS));
      const shorter = endingAt(withOtherNoise(plan, attempt), atMs - lateMs + startMs);
      const only = isSingle ? sitesOf([suspect]) : sites;
      if (await this.fails(stallingFrom(shorter, only, fromMs, isSingle ? 1 : 2))) return;
    }
  }

  async dropOne(): Promise<void> {
    const { plan, suspects } = this.latest;
    for (const it of policyOf(plan)?.window?.count === 2 ? suspects : [])
      if (await this.fails(stallingFrom(plan, sitesOf([it]), startMsOf(it), 1))) return;
  }
}

/**
 * A stall under a lock can expose a race too: a thread that has queued up takes the lock at its next release. That fails
 * seldom, and points at the wrong line, so the releases in the same files are the best guess.
 */
function sitesAfterUnlocks(stalls: readonly Stall[]): readonly Site[] {
  const files = new Set(stalls.map((it) => it.file));
  const wanted = KIND.sync | KIND.stallable;
  return [...new Set(stalls.map((it) => it.digest))].flatMap((digest) => {
    const table = cachedTable(digest);
    return [...(table?.kinds ?? [])].flatMap((kinds, index) => {
      const place = table && (kinds & wanted) === wanted ? placeOf(table, index) : null;
      const fits = place && files.has(place.file) && /^after .*unlock/i.test(place.remark);
      return fits ? { digest, index, file: place.file, function: place.function } : [];
    });
  });
}

/** Groups of sites, with the likeliest first: the suspects at which writes have overtaken a thread. */
function partsOf({ history, suspects }: Failure, round: number): readonly (readonly Site[])[] {
  const writtenNs = history.operations.flatMap(({ completion, invoke }) =>
    completion?.type === "ok" && isWrite(invoke) ? completion.time : [],
  );
  const stalls = [...suspects, ...(stallsIn(history) ?? [])];
  const overtaken = stalls.filter(({ atNs, lengthNs }) =>
    writtenNs.some((ns) => atNs + IN_FLIGHT_NS < ns && ns < atNs + lengthNs),
  );
  const sites = sitesOf([...overtaken, ...stalls]);
  const parts: (readonly Site[])[] = [];
  const first = sites.length > FIRST_SUSPECTS + 1 ? FIRST_SUSPECTS : 1;
  for (let start = 0, end = first; start < sites.length; [start, end] = [end, 2 * end])
    parts.push(sites.slice(start, end));
  // Among busy sites, a background task would get few stalls.
  const background = [overtaken, stalls].map((some) =>
    sitesOf(some.filter((it) => it.isBackground)),
  );
  // A race that needs two sites may need two parts.
  const rests = round === 1 ? [] : parts.map((part) => sites.filter((it) => !part.includes(it)));
  const all = [...parts.slice(0, 1), ...background, ...parts.slice(1), ...rests.reverse()];
  return all.filter(({ length }) => length > 0);
}

function policyOf({ stepper }: Plan): StallPolicy | undefined {
  return stepper?.sites?.stalls;
}

function changed(plan: Plan, changes: Partial<StallPolicy>): Plan {
  const policy = policyOf(plan);
  return policy ? withStalls(plan, { ...policy, ...changes }) : plan;
}

function stallingFrom(plan: Plan, only: readonly Site[], fromMs: number, count: number): Plan {
  return changed(plan, { only, window: { fromMs, count }, armedPercent: 100, firstRunOdds: 1 });
}

function sitesOf(stalls: readonly Stall[]): readonly Site[] {
  const sites = stalls.map(
    ({ digest, file, function: name, index }) =>
      [`${digest} ${index}`, { digest, index, file, function: name }] as const,
  );
  return [...new Map(sites).values()];
}

function startMsOf({ atNs }: Stall): number {
  return Math.max(0, Math.floor(atNs / NS_PER_MS) - 1);
}

function endingAt(plan: Plan, atMs = Infinity): Plan {
  const { phases, recoveryMs, timeLimitMs } = plan;
  const untilMs = Math.min(timeLimitMs - recoveryMs, Math.ceil(Math.max(0, atMs) + MARGIN_MS));
  const shorter = phases && { phases: phases.map((it) => ({ ...it, untilMs })) };
  return { ...plan, ...shorter, timeLimitMs: untilMs + recoveryMs };
}

function withoutFaults(plan: Plan): Plan {
  const phases = plan.phases && { phases: plan.phases.map((it) => ({ ...it, episodes: [] })) };
  return { ...plan, ...phases, faults: [], optionalFaults: [] };
}
