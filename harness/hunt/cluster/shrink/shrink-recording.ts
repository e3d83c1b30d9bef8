import { type FaultWindow, faultWindows } from "../../../core/faults/faults.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { countOf } from "../../../core/text/numbers.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import type { Recording } from "../../replay/recording.ts";
import { timelineOfPhases } from "./phases.ts";
import { momentsOf, type ScratchRuns } from "./runner.ts";
import {
  faultsIn,
  longestHealMs,
  timelineOfSchedule,
  withFaults,
  withLeaderTargets,
} from "./schedule.ts";
import { type Shrunk, shrink } from "./shrink.ts";
import { shrinkStalls } from "./stalls.ts";
import type { Pointer } from "./timeline.ts";
import type { Candidate, TrialOptions } from "./trials.ts";

export interface ShrinkRequest<Kept> extends Pick<TrialOptions, "isQuick" | "jobs"> {
  /** It is closed at the end. */
  readonly runner: ScratchRuns<Kept>;
  /** Where the recording shows the failure. Default: at the findings with the runner's fingerprint. */
  readonly failure?: (Pointer & { readonly wrongMs: number }) | undefined;
  readonly budgetMs: number;
  /** Default: no limit. */
  readonly maxRuns?: number | undefined;
  /** Ends the search. The smallest run so far is kept. */
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
}

export interface ShrinkResult<Kept> extends Omit<Shrunk, "end"> {
  readonly end: Shrunk["end"] | "interrupt";
  /** A failed run of the smallest plan. */
  readonly kept: Kept | null;
  /** The sizes of the recorded run and of the smallest, as text. */
  readonly from: string;
  readonly to: string;
  readonly runner: Pick<ScratchRuns<Kept>, "fingerprint" | "others">;
  /** Why each unknown run was unknown. */
  readonly unknowns: readonly string[];
  readonly tookMs: number;
}

type Trying = TrialOptions & { onSmallest(it: Candidate): void };

/** A hunt's user waits for the story, so a failure that seldom repeats keeps the episodes before its cause. */
const QUICK_RUNS = { least: 16, perJob: 2, inMs: 20_000 } as const;

/** Shrinks a failed run on real nodes or of simulated binaries, and saves the smallest. @param recorded the recording's plan for this driver. */
export async function shrinkRecording<Kept>(
  recording: Recording,
  recorded: Plan,
  request: ShrinkRequest<Kept>,
): Promise<ShrinkResult<Kept>> {
  const { budgetMs, interrupt, isQuick, printStatus, runner } = request;
  const { failureRate: _, ...replayed } = recorded;
  const isSimulated = replayed.driver === "sim";
  const usesKeys = hasKeys(recording);
  const { history } = recording;
  const sizeOf = (it: Plan, injected?: number): string => sizeText(it, usesKeys, injected);
  const from = sizeOf(replayed, history ? faultWindows(history).length : undefined);
  const unknowns: string[] = [];
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  const budget = AbortSignal.timeout(Math.ceil(budgetMs));
  // Node.js 20 frees a timeout without a listener, unfired, if only AbortSignal.any refers to it.
  budget.onabort = () => {};
  try {
    printStatus(`Shrinking for up to ${seconds(budgetMs)}, from ${from}.`);
    const trying: Trying = {
      ...request,
      isSimulated,
      async run(tried, stop) {
        const { injected, outcome, text } = await runner.run(tried, stop);
        if (stop.aborted) return outcome;
        if (outcome === "unknown") unknowns.push(text);
        if (!isQuick)
          printStatus(`${seconds(elapsedMs()).padStart(6)}  ${sizeOf(tried, injected)}: ${text}`);
        return outcome;
      },
      stop: AbortSignal.any([interrupt, budget]),
      leftMs: () => budgetMs - elapsedMs(),
      onSmallest: (it) =>
        printStatus(
          `Smallest so far: ${sizeOf(it.plan, injectedIn(it).length)}${isQuick ? "" : `; ${rateText(it)}`}.`,
        ),
    };
    const shrunk = await search(recording, replayed, request, trying);
    const end = interrupt.aborted ? "interrupt" : shrunk.end;
    const { failure, failures = 0, runs = 0 } = shrunk.smallest ?? {};
    const measured = isSimulated && !isQuick && { failureRate: { failures, runs } };
    const kept = failure
      ? await runner.keep({ ...failure, plan: { ...failure.plan, ...measured } })
      : null;
    const to = shrunk.smallest
      ? sizeOf(shrunk.smallest.plan, injectedIn(shrunk.smallest).length)
      : from;
    return { ...shrunk, end, from, to, kept, runner, unknowns, tookMs: elapsedMs() };
  } finally {
    runner.close();
  }
}

async function search(
  recording: Recording,
  plan: Plan,
  request: ShrinkRequest<unknown>,
  trying: Trying,
): Promise<Shrunk> {
  const [{ checkers, found, history }, { failure, runner }] = [recording, request];
  const [named] = Object.values(
    resultsNamed(checkers, runner.fingerprint ?? found?.fingerprint ?? ""),
  );
  const moments =
    history && momentsOf(failure ? [failure] : (named?.findings ?? []), history, plan);
  const { atMs, group, suspects = [] } = moments ?? {};
  if (history && plan.stepper?.sites?.stalls) {
    const stalled = await shrinkStalls({ ...trying, plan, history, suspects, atMs });
    const left = stalled.smallest?.failure;
    if (!left || left.plan.stepper?.sites?.stalls || left.plan.faults.length === 0) return stalled;
    // It needs no stall, so its episodes can be cut.
    const timelines = [timelineOfPhases(left.plan, left.execution.history, left.atMs)] as const;
    const cut = await shrink({ ...limited(trying), timelines, atMs: left.atMs, usesKeys: true });
    return { ...(cut.smallest ? cut : stalled), runs: stalled.runs + cut.runs };
  }
  const scheduled = (it: Plan) => timelineOfSchedule(it, history ? longestHealMs(history) : 0);
  const timed = withFaults(plan, faultsIn(plan));
  return shrink({
    ...limited(trying),
    timelines:
      plan.schedule === null && history
        ? [timelineOfPhases(plan, history, atMs)]
        : [scheduled(withLeaderTargets(timed, recording)), scheduled(timed)],
    atMs,
    wrongMs: failure?.wrongMs,
    failedGroup: group?.firstKey,
    usesKeys: hasKeys(recording),
  });
}

function limited(trying: Trying): Trying {
  const enough = {
    runs: QUICK_RUNS.least + QUICK_RUNS.perJob * (trying.jobs ?? 1),
    leftMs: trying.leftMs() - QUICK_RUNS.inMs,
  };
  return trying.isQuick ? { ...trying, enough } : trying;
}

/** The faults that took effect in the candidate's failed run. A planned fault can be skipped, or be overdue. */
export function injectedIn({ failure }: Candidate): readonly FaultWindow[] {
  return failure ? faultWindows(failure.execution.history) : [];
}

/** Transactions name their keys in the value. */
function hasKeys({ history }: Recording): boolean {
  return (
    history?.operations.some(({ invoke }) => invoke.key !== undefined || invoke.f === "txn") ?? true
  );
}

function sizeText(plan: Plan, usesKeys: boolean, injected?: number): string {
  const planned = faultsIn(plan).length;
  const isAsPlanned = injected === undefined || injected === planned || plan.schedule === null;
  const episodes = plan.phases?.flatMap((it) => it.episodes);
  return [
    ...(episodes && !plan.schedule && !plan.stepper?.sites?.stalls
      ? [countOf(episodes.length, "episode")]
      : []),
    isAsPlanned
      ? countOf(injected ?? planned, "fault")
      : `${countOf(injected, "fault")} (${planned} planned)`,
    ...stallsText(plan),
    ...(plan.groups ? [countOf(plan.groups.length, "workload")] : []),
    ...(usesKeys && !plan.groups ? [countOf(plan.keyCount, "key")] : []),
    countOf(plan.concurrency, "client"),
    seconds(plan.timeLimitMs, 1),
  ].join(", ");
}

function stallsText({ stepper }: Plan): readonly string[] {
  if (!stepper?.sites?.stalls) return [];
  const { only, window } = stepper.sites.stalls;
  if (window) return [countOf(window.count, "stall")];
  return [`stalls at ${only ? countOf(only.length, "site") : "any site"}`];
}

export function rateText({ failures, runs }: Candidate): string {
  return `fails in ${failures} of ${countOf(runs, "run")}`;
}

export function seconds(ms: number, digits = 0): string {
  return `${Number((ms / 1_000).toFixed(digits))} s`;
}
