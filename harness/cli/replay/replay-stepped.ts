import { join } from "node:path";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { failureOf, fingerprintOf, groupOf } from "../../hunt/fingerprint.ts";
import {
  changedPrograms,
  changesOf,
  type SimilarRuns,
  similarText,
  trySimilarRuns,
} from "../../hunt/regression/similar-runs.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import { saveSteppedRun } from "../../hunt/replay/save-stepped-run.ts";
import type { Subject } from "../../hunt/subject.ts";
import type { RunData } from "../../report/run-data.ts";
import { serverStoryOf } from "../../report/stories.ts";
import { type ExitCode, exitCodeOf, worstExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { printProblems } from "../print-summary.ts";
import type { ReplayFlags } from "./replay-flags.ts";
import { asNewRun, replayDocument, replayText } from "./replay-result.ts";

const STORY_ROWS = 13;

/** Replays a plan with stepped programs. If one or the model has changed, and the failure is gone, similar runs follow. */
export async function replayStepped(
  recording: Recording,
  plan: Plan,
  subject: Subject,
  { json, out }: ReplayFlags,
): Promise<ExitCode> {
  const changed = changedPrograms(recording.plan.stepper, plan.stepper);
  const changes = changesOf(recording.plan.stepper, plan.stepper);
  const { signal: interrupt, stop } = listenForInterrupts(printStatus);
  const save = async (it: Plan) =>
    (await saveSteppedRun(asNewRun(it, out), subject, out, { interrupt, log: printStatus })).data;
  // A rate that an earlier build had must not pass for that of this one.
  const { failureRate: _, ...unmeasured } = plan;
  const today = changes.length > 0 ? unmeasured : plan;
  const hasFailed = (verdict: VerdictDocument): boolean => failureOf(verdict) !== null;
  let similar: SimilarRuns | null = null;
  let data: RunData;
  try {
    data = await save(today);
    const hadFailed = recording.failure !== null || plan.failureRate !== undefined;
    // A plan has no digest of a client, or of a program that a script starts.
    const hasChanged =
      changes.length > 0 || (recording.found?.hash ?? data.verdict.hash) !== data.verdict.hash;
    if (hasChanged && hadFailed && !hasFailed(data.verdict) && !interrupt.aborted) {
      printStatus("The replay shows no failure. Trying similar runs, with other timing ...");
      const onRun = ({ passed, runs }: SimilarRuns, count: number): void =>
        printStatus(`  ${runs} of ${count} runs, ${passed} passed`);
      similar = await trySimilarRuns(plan, { subject, hasFailed, interrupt, onRun });
      if (similar.failing) data = await save({ ...today, noiseSeed: similar.failing.noiseSeed });
    }
  } finally {
    stop();
  }
  const { runFolder: folder = "" } = data;
  const verdict = withSimilarRuns(data.verdict, similar);
  const failure = failureOf(verdict);
  const options = { isUnderHeadline: true, maxRows: STORY_ROWS };
  const story = failure === null ? null : serverStoryOf(data, failure, options);
  const kept = { folder, reason: verdict.reason, report: join(folder, "report.html"), story };
  const [fingerprint, group] = [fingerprintOf(verdict), groupOf(verdict)];
  const run = { fingerprint, group, hash: verdict.hash ?? "", verdict };
  const sameModel = recording.plan.stepper
    ? recording.plan.stepper.model === plan.stepper?.model
    : null;
  const before = plan.failureRate ?? null;
  const facts = similar && { runs: similar.runs, passed: similar.passed, before };
  const more = [
    ...(changes.length > 0 ? [`  changed ${changes.join(", ")}`] : []),
    ...(similar ? [`  similar ${similarText(plan, similar)}`] : []),
  ];
  const headline =
    verdict.valid === "unknown" ? `? ${failure ?? "no violation, but UNKNOWN"}` : undefined;
  print(
    json
      ? asJson({
          ...replayDocument(recording, run, kept),
          shrunk: null,
          changed,
          sameModel,
          similar: facts,
        })
      : replayText(recording, run, kept, more, headline),
  );
  printProblems(verdict);
  return worstExitCode([exitCodeOf(verdict), interrupt.aborted ? 130 : 0]);
}

/** Similar runs that mostly had no result say nothing about a fix. */
function withSimilarRuns(verdict: VerdictDocument, similar: SimilarRuns | null): VerdictDocument {
  if (similar === null || similar.failing || 2 * similar.passed > similar.runs) return verdict;
  return { ...verdict, valid: "unknown", reason: "Too few similar runs had a result." };
}
