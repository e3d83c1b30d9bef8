import type { Driver } from "../../cluster/driver.ts";
import { UsageError } from "../../core/errors.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { type FaultWindow, faultWindows } from "../../core/faults/faults.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf } from "../../core/text/numbers.ts";
import {
  faultsIn,
  longestHealMs,
  withFaults,
  withLeaderTargets,
} from "../../hunt/live/live-plans.ts";
import { type LiveFailure, LiveRunner } from "../../hunt/live/live-runner.ts";
import { type LiveShrunk, shrinkLive } from "../../hunt/live/shrink-live.ts";
import { momentsOf } from "../../hunt/live/suspects.ts";
import type { Candidate } from "../../hunt/live/trials.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import type { Subject } from "../../hunt/subject.ts";
import type { RunData } from "../../report/run-data.ts";
import { storyLines, storyOf } from "../../report/stories.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { printProblems } from "../print-summary.ts";
import { LIVE_SHRINK_SECONDS, type ReplayFlags } from "./replay-flags.ts";

const STORY_ROWS = 10;

type Tried = Candidate<LiveFailure>;

/** Why the search ended. */
type End = LiveShrunk<LiveFailure>["end"] | "interrupt";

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
  const runner = new LiveRunner({ driver, subject, out, fingerprint });
  const interrupts = listenForInterrupts(
    printStatus,
    "Stopping, and keeping the smallest run so far.",
  );
  const usesKeys = hasKeys(recording);
  const { found, history } = recording;
  const sizeOf = (it: Plan, injected?: number): string => sizeText(it, usesKeys, injected);
  const from = sizeOf(plan, history ? faultWindows(history).length : undefined);
  const unknowns: string[] = [];
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  try {
    printStatus(`Shrinking for up to ${seconds(budgetMs)}, from ${from}.`);
    const shrunk = await shrinkLive({
      originals: [withLeaderTargets(plan, recording), plan],
      usesKeys,
      momentsMs: history ? momentsOf(recording, found?.fingerprint ?? "", history) : [],
      healMs: history ? longestHealMs(history) : 0,
      async run(tried, stop) {
        const { injected, outcome, text } = await runner.run(tried, stop);
        if (stop.aborted) return outcome;
        if (outcome === "unknown") unknowns.push(text);
        printStatus(`${seconds(elapsedMs()).padStart(6)}  ${sizeOf(tried, injected)}: ${text}`);
        return outcome;
      },
      stop: AbortSignal.any([interrupts.signal, AbortSignal.timeout(budgetMs)]),
      leftMs: () => budgetMs - elapsedMs(),
      maxRuns: shrinkRuns,
      onSmallest: (it) =>
        printStatus(`Smallest so far: ${sizeOf(it.plan, injectedIn(it).length)}; ${rateText(it)}.`),
    });
    const end = interrupts.signal.aborted ? "interrupt" : shrunk.end;
    const failure = shrunk.smallest?.failure;
    const kept = failure ? await runner.keep(failure) : null;
    const result = { ...shrunk, end, kept, runner, unknowns, tookMs: elapsedMs() } as const;
    print(json ? asJson(documentOf(recording, result)) : textOf(result, from, sizeOf));
    if (kept) printProblems(kept.verdict);
    return kept ? 1 : end === "interrupt" ? 130 : 2;
  } finally {
    interrupts.stop();
    runner.close();
  }
}

interface Result extends Omit<LiveShrunk<LiveFailure>, "end"> {
  readonly end: End;
  /** A failed run of the smallest plan. */
  readonly kept: RunData | null;
  readonly runner: Pick<LiveRunner, "fingerprint" | "others">;
  /** Why each unknown run was unknown. */
  readonly unknowns: readonly string[];
  readonly tookMs: number;
}

const ENDS: Readonly<Record<End, string>> = {
  complete: "nothing more could be removed",
  budget: "the budget ran out, so a smaller run may exist (raise --shrink-time)",
  unknown: "some candidates were always UNKNOWN, so a smaller run may exist",
  interrupt: "interrupted, so a smaller run may exist",
};

function textOf(
  result: Result,
  from: string,
  sizeOf: (plan: Plan, injected: number) => string,
): string {
  const { end, kept, original, runner, runs, smallest, tookMs, unknowns, withoutFaults } = result;
  const others = [
    ...(runner.others.size > 0 ? [`  others  ${[...runner.others].join(", ")}`] : []),
    ...unknowns
      .slice(-1)
      .map(
        (last) =>
          `  ignored ${countOf(unknowns.length, "run")} without a result. The last: ${last}`,
      ),
  ];
  const hint =
    2 * unknowns.length > runs
      ? "Most runs had no result. Fix the cause of that first."
      : "Shrinking needs a run that fails in about a third of its replays. Try another failed run.";
  if (smallest === null || kept === null)
    return linesOf([
      `? ${runner.fingerprint ?? "A violation"} did not occur in ${countOf(runs, "replay")}, so nothing was shrunk`,
      ...others,
      ...(end === "interrupt" ? [] : [`  hint    ${hint}`]),
    ]);
  const faults = injectedIn(smallest);
  return linesOf([
    `✗ ${runner.fingerprint}: ${countOf(faults.length, "fault")}, ${rateText(smallest)}`,
    `  from    ${from}${original.runs > 0 ? `; ${rateText(original)}` : ""}`,
    `  to      ${sizeOf(smallest.plan, faults.length)}`,
    ...faults.map((fault) => `  fault   ${faultText(fault)}`),
    ...(withoutFaults
      ? [
          `  note    Without any fault, it also ${rateText(withoutFaults)}. If the final check reads too early, set finalCheck.within.`,
        ]
      : []),
    `  search  ${countOf(runs, "run")} in ${seconds(tookMs)}; ${ENDS[end]}`,
    ...others,
    `  reason  ${kept.verdict.reason}`,
    ...storyLines(storyOf(kept, STORY_ROWS)),
    `  report  ${kept.runFolder}/report.html`,
    `  replay  ${smallest.failure?.plan.reproduce}`,
  ]);
}

function documentOf({ found, history, planFile }: Recording, result: Result): object {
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
    withoutFaults: result.withoutFaults ? factsOf(result.withoutFaults, []) : null,
    unknownRuns: result.unknowns.length,
    original: factsOf(original, history ? faultWindows(history) : faultsIn(original.plan)),
    shrunk: smallest && {
      ...factsOf(smallest, injectedIn(smallest)),
      plan: `${kept?.runFolder}/plan.json`,
      runs,
      isMinimal: end === "complete",
      isInterrupted: end === "interrupt",
    },
  };
}

function factsOf({ failures, plan, runs }: Tried, injected: readonly unknown[]): object {
  const { concurrency: clients, keyCount: keys, nodes, timeLimitMs } = plan;
  const counts = { faults: injected.length, plannedFaults: faultsIn(plan).length };
  return { ...counts, keys, clients, nodes: nodes.length, timeLimitMs, replays: runs, failures };
}

/** The faults that took effect in the candidate's failed run. A planned fault can be skipped, or be overdue. */
function injectedIn({ failure }: Tried): readonly FaultWindow[] {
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
  const isAsPlanned = injected === undefined || injected === planned;
  return [
    isAsPlanned ? countOf(planned, "fault") : `${countOf(injected, "fault")} (${planned} planned)`,
    ...(usesKeys ? [countOf(plan.keyCount, "key")] : []),
    countOf(plan.concurrency, "client"),
    seconds(plan.timeLimitMs, 1),
  ].join(", ");
}

function rateText({ failures, runs }: Tried): string {
  return `fails in ${failures} of ${countOf(runs, "run")}`;
}

function faultText({ description, fault, fromNs, target, toNs }: FaultWindow): string {
  const to = toNs === null ? "the end" : seconds(toNs / NS_PER_MS, 1);
  const aim = target === "explicit" ? "" : ` (${target})`;
  return `${displayFaultName(fault)}${aim} from ${seconds(fromNs / NS_PER_MS, 1)} to ${to}: ${description}`;
}

function seconds(ms: number, digits = 0): string {
  return `${Number((ms / 1_000).toFixed(digits))} s`;
}

function linesOf(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}
