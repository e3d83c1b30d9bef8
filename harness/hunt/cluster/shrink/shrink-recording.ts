import { type FaultWindow, faultWindows } from "../../../core/faults/faults.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { countOf } from "../../../core/text/numbers.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import type { RunData } from "../../../report/run-data.ts";
import type { Recording } from "../../replay/recording.ts";
import { timelineOfPhases } from "./phases.ts";
import { LiveRunner, type LiveRunnerOptions } from "./runner.ts";
import {
  faultsIn,
  longestHealMs,
  timelineOfSchedule,
  withFaults,
  withLeaderTargets,
} from "./schedule.ts";
import { type Shrunk, shrink } from "./shrink.ts";
import { shrinkStalls } from "./stalls.ts";
import { failedGroupOf, firstMomentMs, suspectStalls } from "./timeline.ts";
import type { Candidate, TrialOptions } from "./trials.ts";

export interface ShrinkRequest extends LiveRunnerOptions {
  readonly budgetMs: number;
  /** Default: no limit. */
  readonly maxRuns?: number | undefined;
  /** Ends the search. The smallest run so far is kept. */
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
}

export interface ShrinkResult extends Omit<Shrunk, "end"> {
  readonly end: Shrunk["end"] | "interrupt";
  /** A failed run of the smallest plan. */
  readonly kept: RunData | null;
  /** The sizes of the recorded run and of the smallest, as text. */
  readonly from: string;
  readonly to: string;
  readonly runner: Pick<LiveRunner, "fingerprint" | "others">;
  /** Why each unknown run was unknown. */
  readonly unknowns: readonly string[];
  readonly tookMs: number;
}

/** Shrinks a failed run on real nodes or of simulated binaries, and saves the smallest. @param recorded the recording's plan for this driver. */
export async function shrinkRecording(
  recording: Recording,
  recorded: Plan,
  request: ShrinkRequest,
): Promise<ShrinkResult> {
  const { budgetMs, fingerprint, interrupt, maxRuns, printStatus } = request;
  const { failureRate: _, ...replayed } = recorded;
  const isSimulated = replayed.driver === "sim";
  const plan = withFaults(replayed, faultsIn(replayed));
  const runner = new LiveRunner(request);
  const usesKeys = hasKeys(recording);
  const { checkers, found, history } = recording;
  const [named] = Object.values(resultsNamed(checkers, fingerprint ?? found?.fingerprint ?? ""));
  const atMs = history ? firstMomentMs(named?.findings ?? [], history) : undefined;
  const scheduled = (it: Plan) => timelineOfSchedule(it, history ? longestHealMs(history) : 0);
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
    const trying: TrialOptions & { onSmallest(it: Candidate): void } = {
      isSimulated,
      async run(tried, stop) {
        const { injected, outcome, text } = await runner.run(tried, stop);
        if (stop.aborted) return outcome;
        if (outcome === "unknown") unknowns.push(text);
        printStatus(`${seconds(elapsedMs()).padStart(6)}  ${sizeOf(tried, injected)}: ${text}`);
        return outcome;
      },
      stop: AbortSignal.any([interrupt, budget]),
      leftMs: () => budgetMs - elapsedMs(),
      maxRuns,
      onSmallest: (it) =>
        printStatus(`Smallest so far: ${sizeOf(it.plan, injectedIn(it).length)}; ${rateText(it)}.`),
    };
    const suspects = history ? suspectStalls(named?.findings ?? [], history) : [];
    const shrunk =
      history && replayed.stepper?.sites?.stalls
        ? await shrinkStalls({ ...trying, plan: replayed, history, suspects, atMs })
        : await shrink({
            ...trying,
            timelines:
              replayed.schedule === null && history
                ? [timelineOfPhases(replayed, history, atMs)]
                : [scheduled(withLeaderTargets(plan, recording)), scheduled(plan)],
            atMs,
            failedGroup: history
              ? failedGroupOf(named?.findings ?? [], history, replayed)?.firstKey
              : undefined,
            usesKeys,
          });
    const end = interrupt.aborted ? "interrupt" : shrunk.end;
    const { failure, failures = 0, runs = 0 } = shrunk.smallest ?? {};
    const measured = isSimulated && { failureRate: { failures, runs } };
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
