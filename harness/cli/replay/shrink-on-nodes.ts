import { symptomsIn } from "../../checkers/check-run.ts";
import type { Driver } from "../../cluster/driver.ts";
import { UsageError } from "../../core/errors.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { openDriver } from "../../drivers/drivers.ts";
import { fittingJobs, staysInThisProcess } from "../../hunt/cluster/cluster-request.ts";
import { type ClusterRunner, runClusterJob } from "../../hunt/cluster/cluster-run.ts";
import { explainRun } from "../../hunt/cluster/findings/explain-run.ts";
import { likeOf, storyOfSymptom } from "../../hunt/cluster/findings/failures.ts";
import { RunProcesses } from "../../hunt/cluster/run-processes.ts";
import { LiveRunner } from "../../hunt/cluster/shrink/runner.ts";
import { faultsIn, withFaults } from "../../hunt/cluster/shrink/schedule.ts";
import {
  type ShrinkResult as ResultOf,
  type ShrinkRequest,
  seconds,
  shrinkRecording,
} from "../../hunt/cluster/shrink/shrink-recording.ts";
import { SimulatedRunner } from "../../hunt/cluster/shrink/simulated-runner.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import type { Subject } from "../../hunt/subject.ts";
import { STEPPED_SHRINK_BUDGET_S } from "../../options/hunt-options.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { printProblems } from "../print-summary.ts";
import { LIVE_SHRINK_SECONDS, type ReplayFlags } from "./replay-flags.ts";
import { saveTest } from "./save-test.ts";
import { documentOf, type ShrinkResult, textOf } from "./shrink-result.ts";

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
  const kept = await explainRun(result.kept.folder, subject, interrupt, printStatus);
  const symptom = likeOf(result.kept, symptomsIn(kept.verdict.checkers, kept.history));
  return { ...result, kept, story: symptom && storyOfSymptom(kept, symptom) };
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
