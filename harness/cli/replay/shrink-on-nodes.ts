import { displayFaultName } from "../../api/compat/old-names.ts";
import { UsageError } from "../../core/errors.ts";
import type { ScheduledFault } from "../../core/faults/schedule.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { faultsIn, withFaults, withLeaderTargets } from "../../hunt/live/live-plans.ts";
import { type LiveFailure, LiveRunner } from "../../hunt/live/live-runner.ts";
import { type LiveShrunk, shrinkLive } from "../../hunt/live/shrink-live.ts";
import type { Candidate } from "../../hunt/live/trials.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import type { Subject } from "../../hunt/subject.ts";
import type { RunData } from "../../report/run-data.ts";
import { asJson } from "../../report/text/as-json.ts";
import { countOf } from "../../report/text/numbers.ts";
import type { Driver } from "../../run/drivers/driver.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { printProblems } from "../print-summary.ts";
import { LIVE_SHRINK_SECONDS, type ReplayFlags } from "./replay-flags.ts";

type Tried = Candidate<LiveFailure>;

/** Why the search ended. */
type End = "complete" | "budget" | "interrupt";

/** @throws UsageError unless the recording has a violation and the faults that led to it. */
export function assertShrinkable({ found, history, plan, planFile }: Recording): void {
  if (found?.fingerprint === null)
    throw new UsageError("This run has no violation, so there is nothing to shrink", {
      hint: "Pass the folder of a run whose verdict is INVALID.",
    });
  if (plan.schedule === null && history === null)
    throw new UsageError(`${planFile} does not say when its faults happened`, {
      hint: "Pass the run folder, which also has history.jsonl.",
    });
}

/** `replay --shrink` on real nodes. @param replayed the recording's plan for this driver, with its schedule. */
export async function shrinkOnNodes(
  recording: Recording,
  replayed: Plan,
  { driver, subject }: { readonly driver: Driver; readonly subject: Subject },
  { json, out, shrinkRuns, shrinkTime = LIVE_SHRINK_SECONDS }: ReplayFlags,
): Promise<ExitCode> {
  const plan = withFaults(replayed, faultsIn(replayed));
  const budgetMs = shrinkTime * 1_000;
  if (plan.timeLimitMs >= budgetMs)
    throw new UsageError(
      `One replay takes ${seconds(plan.timeLimitMs)}, which does not fit in --shrink-time ${shrinkTime}`,
      { hint: `Pass --shrink-time ${Math.ceil(plan.timeLimitMs / 100)}, enough for ten replays.` },
    );
  // Invariants are checked only in the simulator, so real nodes show the same bug as another violation.
  const fingerprint =
    recording.plan.driver === "sim" ? null : (recording.found?.fingerprint ?? null);
  const runner = new LiveRunner({ driver, subject, out, fingerprint, printStatus });
  const interrupts = listenForInterrupts(
    printStatus,
    "Stopping, and keeping the smallest run so far.",
  );
  const usesKeys = hasKeys(recording);
  const sizeOf = (it: Plan): string => sizeText(it, usesKeys);
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  try {
    printStatus(`Shrinking for up to ${seconds(budgetMs)}, from ${sizeOf(plan)}.`);
    const shrunk = await shrinkLive({
      originals: [withLeaderTargets(plan, recording), plan],
      usesKeys,
      run: (candidate, stop) => runner.run(candidate, stop),
      stop: AbortSignal.any([interrupts.signal, AbortSignal.timeout(budgetMs)]),
      leftMs: () => budgetMs - elapsedMs(),
      maxRuns: shrinkRuns,
      onRun({ plan: tried }, hasFailed) {
        const outcome = hasFailed ? "fails" : "does not fail";
        printStatus(`${seconds(elapsedMs()).padStart(6)}  ${sizeOf(tried)}: ${outcome}`);
      },
      onSmallest: (it) => printStatus(`Smallest so far: ${sizeOf(it.plan)}; ${rateText(it)}.`),
    });
    const end = interrupts.signal.aborted ? "interrupt" : shrunk.isComplete ? "complete" : "budget";
    const failure = shrunk.smallest?.failure;
    const kept = failure ? await runner.keep(failure) : null;
    const result = { ...shrunk, end, kept, runner, tookMs: elapsedMs() } as const;
    print(json ? asJson(documentOf(recording, result)) : textOf(result, sizeOf));
    if (kept) printProblems(kept.verdict);
    return kept ? 1 : end === "interrupt" ? 130 : 2;
  } finally {
    interrupts.stop();
    runner.close();
  }
}

interface Result extends LiveShrunk<LiveFailure> {
  readonly end: End;
  /** A failed run of the smallest plan. */
  readonly kept: RunData | null;
  readonly runner: Pick<LiveRunner, "fingerprint" | "others">;
  readonly tookMs: number;
}

const ENDS: Readonly<Record<End, string>> = {
  complete: "nothing more could be removed",
  budget: "the budget ran out, so a smaller run may exist (raise --shrink-time)",
  interrupt: "interrupted, so a smaller run may exist",
};

function textOf(result: Result, sizeOf: (plan: Plan) => string): string {
  const { end, kept, original, runner, runs, smallest, tookMs } = result;
  const others = runner.others.size > 0 ? [`  others  ${[...runner.others].join(", ")}`] : [];
  if (smallest === null || kept === null)
    return linesOf([
      `? ${runner.fingerprint ?? "A violation"} did not occur in ${countOf(runs, "replay")}, so nothing was shrunk`,
      ...others,
      ...(end === "interrupt"
        ? []
        : [
            "  hint    Shrinking needs a run that fails in about a third of its replays. Try another failed run.",
          ]),
    ]);
  const faults = faultsIn(smallest.plan);
  return linesOf([
    `✗ ${runner.fingerprint}: ${countOf(faults.length, "fault")}, ${rateText(smallest)}`,
    `  from    ${sizeOf(original.plan)}; ${rateText(original)}`,
    `  to      ${sizeOf(smallest.plan)}`,
    ...faults.map((fault) => `  fault   ${faultText(fault)}`),
    `  search  ${countOf(runs, "run")} in ${seconds(tookMs)}; ${ENDS[end]}`,
    ...others,
    `  reason  ${kept.verdict.reason}`,
    `  report  ${kept.runFolder}/report.html`,
    `  replay  ${smallest.failure?.plan.reproduce}`,
  ]);
}

function documentOf({ found, planFile }: Recording, result: Result): object {
  const { end, kept, original, runner, runs, smallest } = result;
  return {
    schema: 1,
    plan: planFile,
    valid: kept ? false : "unknown",
    reason: kept?.verdict.reason ?? `The violation did not occur in ${countOf(runs, "replay")}.`,
    fingerprint: kept && runner.fingerprint,
    recorded: found,
    otherFingerprints: [...runner.others],
    folder: kept?.runFolder ?? null,
    original: factsOf(original),
    shrunk: smallest && {
      ...factsOf(smallest),
      plan: `${kept?.runFolder}/plan.json`,
      runs,
      isMinimal: end === "complete",
      isInterrupted: end === "interrupt",
    },
  };
}

function factsOf({ failures, plan, runs }: Tried): object {
  const { concurrency: clients, keyCount: keys, nodes, timeLimitMs } = plan;
  const faults = faultsIn(plan).length;
  return { faults, keys, clients, nodes: nodes.length, timeLimitMs, replays: runs, failures };
}

/** Transactions name their keys in the value. */
function hasKeys({ history }: Recording): boolean {
  return (
    history?.operations.some(({ invoke }) => invoke.key !== undefined || invoke.f === "txn") ?? true
  );
}

function sizeText(plan: Plan, usesKeys: boolean): string {
  return [
    countOf(faultsIn(plan).length, "fault"),
    ...(usesKeys ? [countOf(plan.keyCount, "key")] : []),
    countOf(plan.concurrency, "client"),
    seconds(plan.timeLimitMs, 1),
  ].join(", ");
}

function rateText({ failures, runs }: Tried): string {
  return `fails in ${failures} of ${countOf(runs, "run")}`;
}

function faultText({ fault, startAtMs, stopAtMs, value }: ScheduledFault): string {
  const times = `${seconds(startAtMs, 1)} to ${seconds(stopAtMs, 1)}`;
  return `${displayFaultName(fault)} from ${times}: ${JSON.stringify(value)}`;
}

function seconds(ms: number, digits = 0): string {
  return `${Number((ms / 1_000).toFixed(digits))} s`;
}

function linesOf(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}
