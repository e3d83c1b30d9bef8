// Shrinks a run with stalls at code sites. Removing one stall changes all that follows, so this first finds the sites
// whose stalls fail again and again, and then looks for a run that fails with one or two stalls there.

import type { Site, Stall } from "../../../core/history/stalls.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import type { StallPolicy } from "../../../core/plans/code-sites.ts";
import { type Plan, withStalls } from "../../../core/plans/plan.ts";
import { withOtherNoise } from "../../regression/similar-runs.ts";
import type { LiveFailure } from "./runner.ts";
import type { Shrunk } from "./shrink.ts";
import { type Candidate, type TrialOptions, Trials } from "./trials.ts";

type Evidence = Pick<LiveFailure, "atMs" | "plan" | "stalls">;

interface StallShrinkOptions extends TrialOptions, Evidence {
  readonly policy: StallPolicy;
  readonly onSmallest: (candidate: Candidate) => void;
}

const FIRST_SUSPECTS = 4;
const ROUNDS = 4;
const WINDOW_TRIES = 80;
/** Of those tries, for a single stall at a single site. The others have two. */
const SINGLE_TRIES = 24;
const MARGIN_MS = 300;
const RATE_RUNS = 6;
/** The shares of the budget that are kept for the search in time, and then for the failure rate. */
const KEPT = { forTime: 0.45, forRate: 0.1 } as const;

export async function shrinkStalls(options: StallShrinkOptions): Promise<Shrunk> {
  const { onSmallest, plan } = options;
  const trials = new Trials(options);
  const budgetMs = options.leftMs();
  trials.reservedMs = KEPT.forTime * budgetMs;
  const original = trials.of(plan);
  let smallest = null as Candidate | null;
  /** Runs a plan until it has failed, or has had so many runs. */
  const fails = async (tried: Plan, runs = 1): Promise<boolean> => {
    const it = trials.of(tried);
    while (it.failures === 0 && it.runs + it.unknowns < runs) if (!(await trials.run(it))) break;
    if (it.failures === 0) return false;
    smallest = it;
    onSmallest(it);
    return true;
  };
  const latest = (): Evidence => smallest?.failure ?? options;
  const needsStalls = !(await fails(withStalls(plan, null)));
  if (needsStalls) await narrowSites(options, latest, fails);
  trials.reservedMs = KEPT.forRate * budgetMs;
  if (plan.faults.length > 0) await fails(withoutFaults(latest().plan));
  if (needsStalls && smallest) await narrowTime(latest(), fails);
  else await fails(endingAt(latest().plan, latest().atMs));
  await dropOne(latest(), fails);
  const { end } = trials;
  trials.reservedMs = 0;
  if (smallest === null) return { original, smallest, end, runs: trials.runs };
  // The runs that measure the rate have other noise, and many stalls again.
  const { failure } = smallest;
  while (smallest.runs < RATE_RUNS) if (!(await trials.run(smallest))) break;
  return { original, smallest: Object.assign(smallest, { failure }), end, runs: trials.runs };
}

type Fails = (plan: Plan, runs?: number) => Promise<boolean>;

/** Each failure says anew which sites are likely. */
async function narrowSites(
  { plan, policy }: StallShrinkOptions,
  latest: () => Evidence,
  fails: Fails,
) {
  const { window: _, ...usual } = policy;
  const shortestUs = Math.max(policy.shortestUs, Math.round(policy.longestUs / 4));
  const failsAt = (only: readonly Site[], runs: number) => {
    // A few sites must not use up the budget, or a rare one among them would never stall.
    const gapUs = 2 * policy.gapUs;
    const aimed = { only, gapUs, shortestUs, armedPercent: 100, firstRunOdds: 1, skipOdds: 4 };
    return fails(withStalls(plan, { ...usual, ...aimed }), runs);
  };
  for (let round = 1, count = Infinity; round <= ROUNDS && count > 1; round++) {
    const suspects = suspectsOf(latest());
    for (const part of partsOf(suspects, round).filter(({ length }) => length < count)) {
      if (!(await failsAt(part, round))) continue;
      [round, count] = [0, part.length];
      break;
    }
  }
}

/** The most likely first. */
function suspectsOf({ stalls }: Evidence): readonly Site[] {
  const sites = stalls.map(
    ({ digest, file, function: name, index }) =>
      [`${digest} ${index}`, { digest, index, file, function: name }] as const,
  );
  return [...new Map(sites).values()];
}

/** Parts that grow with the distance from the failure. A race that needs two sites may need two parts. */
function partsOf(sites: readonly Site[], round: number): readonly (readonly Site[])[] {
  const first = sites.length > FIRST_SUSPECTS ? FIRST_SUSPECTS : 1;
  const parts: (readonly Site[])[] = [];
  for (let start = 0, end = first; start < sites.length; [start, end] = [end, 2 * end])
    parts.push(sites.slice(start, end));
  if (round === 1 || parts.length < 3) return parts;
  return [...parts, ...parts.map((part) => sites.filter((it) => !part.includes(it))).reverse()];
}

/** The first try keeps the time of the likeliest stall. Most others are earlier, which makes them cheaper. */
async function narrowTime({ atMs, plan, stalls }: Evidence, fails: Fails) {
  const policy = plan.stepper?.sites?.stalls;
  const failedMs = atMs ?? plan.timeLimitMs - plan.recoveryMs;
  if (!policy?.only) return;
  const sites = policy.only.length;
  const tryWith = (fromMs: number, count: number, endMs: number, attempt: number) => {
    const noisy = endingAt(withOtherNoise(plan, attempt), endMs);
    return fails(withStalls(noisy, { ...policy, window: { fromMs, count } }));
  };
  if (stalls.length <= 2 && (await tryWith(0, Math.max(1, stalls.length), failedMs, 0))) return;
  const startsMs = stalls.map(startMsOf);
  const [likelyMs, firstMs] = [startsMs[0] ?? 0, Math.min(...startsMs)];
  for (let attempt = 0; attempt < WINDOW_TRIES; attempt++) {
    const isEarly = attempt % 8 !== 0 && plan.faults.length === 0;
    const fromMs = isEarly ? Math.min(likelyMs, firstMs + MARGIN_MS) : likelyMs;
    const count = sites === 1 && attempt < SINGLE_TRIES ? 1 : 2;
    // With other noise, a rare site runs a little earlier or later.
    const leadMs = attempt === 0 ? 0 : Math.min(fromMs, (attempt * 37) % MARGIN_MS);
    if (await tryWith(fromMs - leadMs, count, fromMs + failedMs - likelyMs, attempt)) return;
  }
}

async function dropOne({ plan, stalls }: Evidence, fails: Fails): Promise<void> {
  const policy = plan.stepper?.sites?.stalls;
  if (policy?.window?.count !== 2) return;
  for (const stall of stalls) {
    const only =
      policy.only?.filter((it) => it.digest === stall.digest && it.index === stall.index) ?? [];
    for (const fromMs of [startMsOf(stall), policy.window.fromMs])
      if (await fails(withStalls(plan, { ...policy, only, window: { fromMs, count: 1 } }))) return;
  }
}

function startMsOf({ atNs }: Stall): number {
  return Math.max(0, Math.floor(atNs / NS_PER_MS) - 1);
}

function endingAt(plan: Plan, atMs = Infinity): Plan {
  const { phases, recoveryMs, timeLimitMs } = plan;
  const untilMs = Math.min(timeLimitMs - recoveryMs, Math.ceil(atMs + MARGIN_MS));
  const shorter = phases && { phases: phases.map((it) => ({ ...it, untilMs })) };
  return { ...plan, ...shorter, timeLimitMs: untilMs + recoveryMs };
}

function withoutFaults(plan: Plan): Plan {
  const phases = plan.phases && { phases: plan.phases.map((it) => ({ ...it, episodes: [] })) };
  return { ...plan, ...phases, faults: [], optionalFaults: [] };
}
