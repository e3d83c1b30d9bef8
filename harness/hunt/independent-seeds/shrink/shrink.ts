import { HarnessError } from "../../../core/errors.ts";
import type { History } from "../../../core/history/history.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { normalizePlan } from "../../../run/normalize-schedule.ts";
import { shows } from "../../fingerprint.ts";
import { scheduleOf } from "../../replay/schedule-of.ts";
import { BRIEF_WAIT } from "../outages.ts";
import { type CandidateRunner, resultOf, runCandidate } from "./candidate.ts";
import { otherNoise, Search, type SearchOptions, type ShrinkBudget } from "./search.ts";
import type { Simulate, Simulated } from "./simulated.ts";
import { countsOf } from "./size.ts";
import { hasReachedGoal, MAX_RETRIES, stagesFor } from "./stages.ts";

export type { ShrinkBudget } from "./search.ts";
export type { Simulate } from "./simulated.ts";

/** The smallest plan found that fails in the same way. */
export interface Shrunk {
  /** Has an explicit schedule. The only remaining randomness is the noise, which has its own seed. */
  readonly plan: Plan;
  /** The number of runs used, including the final two that check determinism. */
  readonly runs: number;
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
  /** The event hash of the smallest run. */
  readonly hash: string;
  /** False if the search ended while more might still have been removed. */
  readonly isMinimal: boolean;
  /** Whether an interrupt ended the search. */
  readonly isInterrupted: boolean;
}

export interface ShrinkProgress {
  /** The name of the current pass, such as `faults`. */
  readonly pass: string;
  readonly runs: number;
  readonly events: number;
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
}

export interface ShrinkOptions {
  /** Called at the start of each pass and after each run. */
  readonly onProgress?: ((progress: ShrinkProgress) => void) | undefined;
  /** Must give the same results as `simulate`. Default: `simulate`, for one candidate at a time. */
  readonly candidates?: CandidateRunner | undefined;
  /** The history of the plan's run, if it is known to show the failure. Default: the plan is simulated to get it. */
  readonly history?: History | undefined;
  /** Whether the result must end with final operations, which a replay needs to be valid after a fix. Default: false. */
  readonly keepsEnd?: boolean;
  /** Ends the search with the smallest plan so far. */
  readonly interrupt?: AbortSignal | undefined;
}

/**
 * Shrinks a failing plan by removing and simplifying whatever is not needed to reproduce the fingerprint, until a full
 * round of passes makes no progress or the budget runs out. A candidate with a different fingerprint shows a different
 * bug and is rejected. The final plan is run twice, and both runs must be identical.
 *
 * A candidate that does not fail is retried with other noise seeds. Removing one message changes all later timing, so
 * the violation usually disappears by chance rather than because the removed part was needed.
 * @param fingerprint or the name of a group, to keep the more specific failure.
 * @param simulate must return the same run for the same plan.
 * @throws HarnessError if the plan does not reproduce the fingerprint, or its runs differ.
 */
export async function shrink(
  plan: Plan,
  fingerprint: string,
  simulate: Simulate,
  budget: ShrinkBudget,
  options: ShrinkOptions = {},
): Promise<Shrunk> {
  if (!/^(availability\/no-|nodes\/crash)/.test(fingerprint))
    return shrinkWith({}, plan, fingerprint, simulate, budget, options);
  // Each failing candidate costs the whole wait for recovery. A brief wait can mislead, so the result gets the full one.
  return shrinkWith(BRIEF_WAIT, plan, fingerprint, simulate, budget, options).catch((thrown) => {
    if (!(thrown instanceof HarnessError)) throw thrown;
    return shrinkWith({}, plan, fingerprint, simulate, budget, options);
  });
}

/** @param shortcut applies during the search, but not to its result. */
async function shrinkWith(
  shortcut: Partial<Plan>,
  plan: Plan,
  fingerprint: string,
  simulate: Simulate,
  budget: ShrinkBudget,
  { candidates, history, interrupt, keepsEnd, onProgress }: ShrinkOptions,
): Promise<Shrunk> {
  let pass = "";
  const report = (): void =>
    onProgress?.({ pass, runs: search.runs, events: search.events, ...countsOf(search.plan) });
  const options: SearchOptions = {
    fingerprint,
    simulate,
    budget,
    interrupt,
    candidates: candidates ?? { lookahead: 1, run: (each) => runCandidate(each, simulate) },
    onRun: report,
  };
  const search = await begin({ ...plan, ...shortcut }, options, history);
  // A run that an invariant has ended never reached its final operations.
  const finalType = fingerprint.startsWith("invariants/")
    ? undefined
    : search.schedule.operations.at(-1)?.f;
  let hasStalled = false;
  for (const stage of stagesFor(fingerprint, budget)) {
    const { isOnce, isPatient = false, passes, retries } = stage;
    search.retries = retries;
    search.isPatient = isPatient;
    while (!search.isOver && !hasReachedGoal(stage, search.plan)) {
      const { plan: before, milestone } = search;
      if (!isOnce) hasStalled = false;
      for (const [name, run] of passes) {
        if (hasReachedGoal(stage, search.plan)) break;
        pass = name;
        report();
        search.renewPatience();
        await run(search);
        hasStalled ||= search.isStalled;
      }
      if (isOnce) break;
      // After a stall, another round would be as expensive, so small gains do not justify it.
      if (hasStalled ? search.milestone === milestone : search.plan === before) break;
    }
  }
  const isMinimal = !search.isOver && !hasStalled;
  const isInterrupted = interrupt?.aborted ?? false;
  const { recoveryTimeoutMs: _, ...smallest } = search.plan;
  return {
    ...(await verified(keepsEnd ? await withEnd(smallest, finalType, options) : smallest, options)),
    runs: search.runs + 2,
    isMinimal,
    isInterrupted,
  };
}

/** Converts the run to an explicit schedule, and checks that the schedule reproduces the violation. */
async function begin(plan: Plan, options: SearchOptions, history?: History): Promise<Search> {
  const { candidates, fingerprint, simulate } = options;
  const original = async (): Promise<Simulated> => {
    const run = await simulate(plan);
    if (!shows(run, fingerprint)) throw notReproducedError(fingerprint, run);
    return run;
  };
  if (plan.schedule !== null && !plan.schedule.generatesOperations)
    return new Search(options, normalizePlan(plan), resultOf(await original()), 1);
  const exact = plan.service === undefined ? plan : { ...plan, exactSchedule: true };
  const schedule = scheduleOf(history ?? (await original()).history, exact);
  for (let attempt = 0; attempt <= MAX_RETRIES; attempt++) {
    const noiseSeed = attempt === 0 ? plan.noiseSeed : otherNoise(plan.noiseSeed, attempt);
    const explicit = normalizePlan({ ...exact, schedule, noiseSeed });
    const result = await candidates.run(explicit, fingerprint, new AbortController().signal);
    if (shows(result, fingerprint)) return new Search(options, explicit, result, attempt + 2);
  }
  throw new HarnessError(
    `Replaying the run as an explicit schedule does not reproduce ${fingerprint}`,
    {
      hint: "You can still replay the original plan. The violation depends on timing that a schedule cannot record.",
    },
  );
}

/** Adds the workload's final operations, unless one of them is left that succeeds after all other operations. */
async function withEnd(
  plan: Plan,
  finalType: string | undefined,
  { fingerprint, simulate }: SearchOptions,
): Promise<Plan> {
  if (plan.schedule === null || plan.schedule.generatesEnd) return plan;
  const { operations } = (await simulate(plan)).history;
  const last = operations.at(-1);
  const isComplete =
    last !== undefined &&
    last.invoke.f === finalType &&
    last.completion?.type === "ok" &&
    operations
      .slice(0, -1)
      .every(({ completion }) => completion && completion.index < last.invoke.index);
  if (isComplete) return plan;
  const longer: Plan = { ...plan, schedule: { ...plan.schedule, generatesEnd: "unprobed" } };
  return shows(await simulate(longer), fingerprint) ? longer : plan;
}

async function verified(
  plan: Plan,
  { fingerprint, simulate }: SearchOptions,
): Promise<Omit<Shrunk, "runs" | "isMinimal" | "isInterrupted">> {
  const first = await simulate(plan);
  const second = await simulate(plan);
  for (const run of [first, second])
    if (!shows(run, fingerprint)) throw notReproducedError(fingerprint, run);
  if (first.hash !== second.hash)
    throw new HarnessError(`Two runs of the same plan differ: ${first.hash} and ${second.hash}`, {
      hint: "The system or the harness is not deterministic. Use --check-determinism to find where.",
    });
  return { plan, ...countsOf(plan), hash: first.hash };
}

function notReproducedError(fingerprint: string, run: Simulated): HarnessError {
  const found = run.group ?? run.fingerprint ?? "no violation";
  return new HarnessError(`Expected the plan to reproduce ${fingerprint}, but found ${found}`, {
    hint: "Either the plan comes from another version of Faultline or the system, or the run is not deterministic.",
  });
}
