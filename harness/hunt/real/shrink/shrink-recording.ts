import { type FaultWindow, faultWindows } from "../../../core/faults/faults.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { countOf } from "../../../core/text/numbers.ts";
import type { RunData } from "../../../report/run-data.ts";
import type { Recording } from "../../replay/recording.ts";
import { faultsIn, longestHealMs, withFaults, withLeaderTargets } from "./live-plans.ts";
import { type LiveFailure, LiveRunner, type LiveRunnerOptions } from "./live-runner.ts";
import { type LiveShrinkOptions, type LiveShrunk, shrinkLive } from "./shrink-live.ts";
import { shrinkPhases } from "./shrink-phases.ts";
import { momentsOf } from "./suspects.ts";
import type { Candidate } from "./trials.ts";

export type Tried = Candidate<LiveFailure>;

export interface ShrinkRequest extends LiveRunnerOptions {
  readonly budgetMs: number;
  /** Default: no limit. */
  readonly maxRuns?: number | undefined;
  /** Ends the search. The smallest run so far is kept. */
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
}

export interface ShrinkResult extends Omit<LiveShrunk<LiveFailure>, "end"> {
  readonly end: LiveShrunk<LiveFailure>["end"] | "interrupt";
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

/** Shrinks a failed run on real nodes, and saves the smallest. @param replayed the recording's plan for this driver. */
export async function shrinkRecording(
  recording: Recording,
  replayed: Plan,
  request: ShrinkRequest,
): Promise<ShrinkResult> {
  const { budgetMs, fingerprint, interrupt, maxRuns, printStatus } = request;
  const plan = withFaults(replayed, faultsIn(replayed));
  const runner = new LiveRunner(request);
  const usesKeys = hasKeys(recording);
  const { found, history } = recording;
  const sizeOf = (it: Plan, injected?: number): string => sizeText(it, usesKeys, injected);
  const from = sizeOf(replayed, history ? faultWindows(history).length : undefined);
  const unknowns: string[] = [];
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  try {
    printStatus(`Shrinking for up to ${seconds(budgetMs)}, from ${from}.`);
    const options: LiveShrinkOptions<LiveFailure> = {
      originals: [withLeaderTargets(plan, recording), plan],
      usesKeys,
      momentsMs: history
        ? momentsOf(recording, fingerprint ?? found?.fingerprint ?? "", history)
        : [],
      healMs: history ? longestHealMs(history) : 0,
      async run(tried, stop) {
        const { injected, outcome, text } = await runner.run(tried, stop);
        if (stop.aborted) return outcome;
        if (outcome === "unknown") unknowns.push(text);
        printStatus(`${seconds(elapsedMs()).padStart(6)}  ${sizeOf(tried, injected)}: ${text}`);
        return outcome;
      },
      stop: AbortSignal.any([interrupt, AbortSignal.timeout(Math.ceil(budgetMs))]),
      leftMs: () => budgetMs - elapsedMs(),
      maxRuns,
      onSmallest: (it) =>
        printStatus(`Smallest so far: ${sizeOf(it.plan, injectedIn(it).length)}; ${rateText(it)}.`),
    };
    const shrunk = await (replayed.schedule === null
      ? shrinkPhases(replayed, options)
      : shrinkLive(options));
    const end = interrupt.aborted ? "interrupt" : shrunk.end;
    const failure = shrunk.smallest?.failure;
    const kept = failure ? await runner.keep(failure) : null;
    const to = shrunk.smallest
      ? sizeOf(shrunk.smallest.plan, injectedIn(shrunk.smallest).length)
      : from;
    return { ...shrunk, end, from, to, kept, runner, unknowns, tookMs: elapsedMs() };
  } finally {
    runner.close();
  }
}

/** The faults that took effect in the candidate's failed run. A planned fault can be skipped, or be overdue. */
export function injectedIn({ failure }: Tried): readonly FaultWindow[] {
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
  return [
    isAsPlanned
      ? countOf(injected ?? planned, "fault")
      : `${countOf(injected, "fault")} (${planned} planned)`,
    ...(plan.groups ? [countOf(plan.groups.length, "workload")] : []),
    ...(usesKeys && !plan.groups ? [countOf(plan.keyCount, "key")] : []),
    countOf(plan.concurrency, "client"),
    seconds(plan.timeLimitMs, 1),
  ].join(", ");
}

export function rateText({ failures, runs }: Tried): string {
  return `fails in ${failures} of ${countOf(runs, "run")}`;
}

export function seconds(ms: number, digits = 0): string {
  return `${Number((ms / 1_000).toFixed(digits))} s`;
}
