import { symptomsIn } from "../../checkers/check-run.ts";
import type { Driver } from "../../cluster/driver.ts";
import { UsageError } from "../../core/errors.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { type FaultWindow, faultWindows } from "../../core/faults/faults.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf } from "../../core/text/numbers.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { clip } from "../../core/text/visible.ts";
import { openDriver } from "../../drivers/drivers.ts";
import { fittingJobs, staysInThisProcess } from "../../hunt/cluster/cluster-request.ts";
import { type ClusterRunner, runClusterJob } from "../../hunt/cluster/cluster-run.ts";
import { explainRun } from "../../hunt/cluster/findings/explain-run.ts";
import { likeOf, storyOfSymptom } from "../../hunt/cluster/findings/failures.ts";
import { RunProcesses } from "../../hunt/cluster/run-processes.ts";
import { LiveRunner } from "../../hunt/cluster/shrink/runner.ts";
import { faultsIn, withFaults } from "../../hunt/cluster/shrink/schedule.ts";
import {
  injectedIn,
  type ShrinkResult as ResultOf,
  rateText,
  type ShrinkRequest,
  seconds,
  shrinkRecording,
} from "../../hunt/cluster/shrink/shrink-recording.ts";
import { SimulatedRunner } from "../../hunt/cluster/shrink/simulated-runner.ts";
import type { Candidate } from "../../hunt/cluster/shrink/trials.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import type { Subject } from "../../hunt/subject.ts";
import { STEPPED_SHRINK_BUDGET_S } from "../../options/hunt-options.ts";
import type { RunData } from "../../report/run-data.ts";
import { type Story, serverStoryOf, storyDocument, storyLines } from "../../report/stories.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { printProblems } from "../print-summary.ts";
import { LIVE_SHRINK_SECONDS, type ReplayFlags } from "./replay-flags.ts";
import { saveTest } from "./save-test.ts";

type ShrinkResult = ResultOf<RunData> & { readonly story?: Story | null | undefined };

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
  flags: ReplayFlags,
): Promise<ExitCode> {
  const { json, shrinkTime = LIVE_SHRINK_SECONDS } = flags;
  const plan = withFaults(replayed, faultsIn(replayed));
  if (plan.timeLimitMs >= shrinkTime * 1_000)
    throw new UsageError(
      `One replay takes ${seconds(plan.timeLimitMs)}, which does not fit in --shrink-time ${shrinkTime}`,
      { hint: `Pass --shrink-time ${Math.ceil(plan.timeLimitMs / 100)}, enough for ten replays.` },
    );
  // Invariants are checked only in the simulator, so real nodes show the same bug as another violation.
  const fingerprint =
    recording.plan.driver === "sim" ? null : (recording.found?.fingerprint ?? null);
  const result = await shrinkWith(
    recording,
    replayed,
    { runner: new LiveRunner({ driver, subject, fingerprint, out: flags.out }) },
    { ...flags, shrinkTime },
  );
  print(json ? asJson(documentOf(recording, result)) : textOf(result));
  return exitCodeAfter(result);
}

/** `replay --shrink` and `--save-test` for simulated binaries, which shrink as real nodes do. */
export async function shrinkStepped(
  recording: Recording,
  replayed: Plan,
  subject: Subject,
  flags: ReplayFlags,
): Promise<ExitCode> {
  const { json, shrink, shrinkTime = STEPPED_SHRINK_BUDGET_S } = flags;
  const { failure: fingerprint, history } = recording;
  if (fingerprint === null && (recording.found !== null || flags.saveTest !== undefined))
    throw new UsageError(
      `${flags.run} has no recorded failure, so there is nothing to shrink or save`,
      {
        hint: "Pass the folder of a run that has a violation or a stuck node.",
      },
    );
  let result: ShrinkResult | null = null;
  if (shrink || replayed.failureRate === undefined) {
    assertShrinkable({ ...recording, found: null });
    const { settings } = replayed;
    await openDriver(subject.system, { on: "sim", settings, printStatus() {} });
    const schedule =
      replayed.schedule ?? (replayed.phases || !history ? null : scheduleOf(history, replayed));
    result = await shrinkSimulated(recording, { ...replayed, schedule }, subject, {
      ...flags,
      shrinkTime,
    });
    if (!json) print(textOf(result));
    if (result.kept && fingerprint !== null && result.runner.fingerprint !== fingerprint)
      printStatus(
        `The smallest run shows the failure as ${result.runner.fingerprint}, and not as ${fingerprint}.`,
      );
  }
  const shown = result?.kept ? result.runner.fingerprint : fingerprint;
  const test =
    result?.end === "interrupt"
      ? null
      : await saveTest(result?.kept?.plan ?? replayed, shown, subject, flags);
  const plain = { schema: 1, plan: recording.planFile, valid: false, fingerprint, shrunk: null };
  if (json)
    print(asJson({ ...(result ? documentOf(recording, result) : plain), ...(test && { test }) }));
  else if (test) print(`  test    npx vitest run ${shellWord(test)}\n`);
  return result && !test ? exitCodeAfter(result) : 1;
}

/** Uses all cores, and stays with the symptom of the recorded failure. */
async function shrinkSimulated(
  recording: Recording,
  plan: Plan,
  subject: Subject,
  flags: ReplayFlags & { readonly shrinkTime: number },
): Promise<ShrinkResult> {
  const { checkers, failure: fingerprint, history } = recording;
  const all = history ? symptomsIn(checkers, history) : [];
  const named = all.find((it) => it.group.startsWith(fingerprint ?? "")) ?? all[0];
  const wanted = named?.cause ?? named;
  const failure = wanted && { ops: wanted.finding.ops, wrongMs: wanted.wrongNs / NS_PER_MS };
  const processes = new RunProcesses();
  const isHere = staysInThisProcess(subject, "sim");
  const execute: ClusterRunner = isHere
    ? (job, its) => runClusterJob(job, subject, its)
    : processes.run;
  const jobs = isHere ? 1 : fittingJobs(subject.system, { ...plan, nodeCount: plan.nodes.length });
  const runner = new SimulatedRunner({ execute, wanted, out: flags.out }, fingerprint);
  const result = await shrinkWith(recording, plan, { runner, failure, jobs }, flags).finally(() =>
    processes.close(),
  );
  if (!result.kept) return { ...result, kept: null };
  const interrupt = result.end === "interrupt" ? AbortSignal.abort() : new AbortController().signal;
  const kept = await explainRun(result.kept.folder, subject, interrupt);
  const symptom = likeOf(result.kept, symptomsIn(kept.verdict.checkers, kept.history));
  return { ...result, kept, story: symptom && storyOfSymptom(kept, symptom) };
}

function storyOf({ kept, runner, story }: ShrinkResult): Story | null {
  return (
    story ?? (kept && serverStoryOf(kept, runner.fingerprint ?? "", { isUnderHeadline: true }))
  );
}

async function shrinkWith<Kept>(
  recording: Recording,
  replayed: Plan,
  request: Pick<ShrinkRequest<Kept>, "failure" | "jobs" | "runner">,
  { shrinkRuns: maxRuns, shrinkTime }: ReplayFlags & { readonly shrinkTime: number },
): Promise<ResultOf<Kept>> {
  const { signal: interrupt, stop } = listenForInterrupts(
    printStatus,
    "Stopping, and keeping the smallest run so far.",
  );
  const limits = { budgetMs: shrinkTime * 1_000, maxRuns, interrupt };
  return shrinkRecording(recording, replayed, { ...request, ...limits, printStatus }).finally(stop);
}

function exitCodeAfter({ end, kept }: ShrinkResult): ExitCode {
  if (kept) printProblems(kept.verdict);
  return kept ? 1 : end === "interrupt" ? 130 : 2;
}

const ENDS: Readonly<Record<ShrinkResult["end"], string>> = {
  complete: "nothing more could be removed",
  budget: "the budget ran out, so a smaller run may exist (raise --shrink-time)",
  unknown: "some candidates were always UNKNOWN, so a smaller run may exist",
  interrupt: "interrupted, so a smaller run may exist",
};

function textOf(result: ShrinkResult): string {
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
      : original.plan.driver === "sim"
        ? "Those were smaller runs. The recorded run still replays exactly. To try more, raise --shrink-time."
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
    `  from    ${result.from}${original.runs > 0 ? `; ${rateText(original)}` : ""}`,
    `  to      ${result.to}`,
    ...faults.map((fault) => `  fault   ${faultText(fault)}`),
    ...(withoutFaults
      ? [
          `  note    Without any fault, it also ${rateText(withoutFaults)}. If the final check reads too early, set finalCheck.within.`,
        ]
      : []),
    `  search  ${countOf(runs, "run")} in ${seconds(tookMs)}; ${ENDS[end]}`,
    ...others,
    `  reason  ${kept.verdict.reason}`,
    ...storyLines(storyOf(result)).map((it) => clip(it, (process.stdout.columns || 120) - 1)),
    ...(kept.verdict.hash === null ? [] : [`  hash    ${kept.verdict.hash}`]),
    `  report  ${kept.runFolder}/report.html`,
    `  replay  ${kept.verdict.reproduce}`,
  ]);
}

function documentOf({ found, history, planFile }: Recording, result: ShrinkResult): object {
  const { end, kept, original, runner, runs, smallest } = result;
  return {
    schema: 1,
    plan: planFile,
    valid: kept ? false : "unknown",
    reason: kept?.verdict.reason ?? `The violation did not occur in ${countOf(runs, "replay")}.`,
    fingerprint: kept && runner.fingerprint,
    hash: kept?.verdict.hash ?? null,
    recorded: found,
    otherFingerprints: [...runner.others],
    folder: kept?.runFolder ?? null,
    story: storyDocument(storyOf(result)),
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

function factsOf({ failures, plan, runs }: Candidate, injected: readonly unknown[]): object {
  const { concurrency: clients, keyCount: keys, nodes, timeLimitMs } = plan;
  const counts = { faults: injected.length, plannedFaults: faultsIn(plan).length };
  return { ...counts, keys, clients, nodes: nodes.length, timeLimitMs, replays: runs, failures };
}

function faultText({ description, fault, fromNs, target, toNs }: FaultWindow): string {
  const to = toNs === null ? "the end" : seconds(toNs / NS_PER_MS, 1);
  const aim = target === "explicit" ? "" : ` (${target})`;
  return `${displayFaultName(fault)}${aim} from ${seconds(fromNs / NS_PER_MS, 1)} to ${to}: ${description}`;
}

function linesOf(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}
