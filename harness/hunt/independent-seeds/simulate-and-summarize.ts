import { faultsTooEarly, modelOutcomesOf } from "../../checkers/check-run.ts";
import { FaultlineError, messageOf } from "../../core/errors.ts";
import { haltsRun, harnessNotes } from "../../core/history/notes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { stopsTheSystem } from "../../core/verdicts/failure-groups.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { isIdle, lostRun, type RunSummary } from "../run-summary.ts";
import { type SimulatedRun, simulate } from "../simulate.ts";
import type { Subject } from "../subject.ts";
import { unprovokedErrors } from "./unprovoked-errors.ts";

/**
 * Simulates one plan of a hunt. A plan that fails to run is reported as UNKNOWN, with the error as its reason.
 * @throws FaultlineError if the user's program does not start or cannot be simulated, which further seeds would repeat.
 */
export async function simulateAndSummarize(plan: Plan, subject: Subject): Promise<RunSummary> {
  const before = process.cpuUsage();
  try {
    const run = await simulate(plan, { subject });
    const { user, system } = process.cpuUsage(before);
    const summary = summarize(run, Math.round((user + system) / 1_000));
    // A failure explains any errors that follow it, and built-in systems refuse requests until they have a leader.
    if (summary.valid === false || summary.known || !traitsOf(subject.system).isOpaque)
      return summary;
    return {
      ...summary,
      unprovoked: [...unprovokedErrors(run.history, plan, subject.system).keys()],
    };
  } catch (thrown) {
    if (thrown instanceof FaultlineError && traitsOf(subject.system).isOpaque) throw thrown;
    return lostRun(`the simulation failed: ${messageOf(thrown)}`);
  }
}

function summarize({ verdict, history, marks, ...run }: SimulatedRun, cpuMs: number): RunSummary {
  const faults = Object.entries(verdict.nemesis).filter(([, { installed }]) => installed > 0);
  // A harness error does not change the verdict, so report the run as UNKNOWN to make the error visible.
  const [problem] = verdict.problems;
  const isInconclusive = verdict.valid === true && problem !== undefined;
  const limits = (verdict.notTested ?? []).flatMap(({ kind, ...limit }) =>
    kind === "simulator-limit" ? { kind, ...limit } : [],
  );
  return {
    valid: isInconclusive ? "unknown" : verdict.valid,
    reason: isInconclusive ? `problem: ${problem}` : verdict.reason,
    fingerprint: run.fingerprint,
    group: run.group,
    known: verdict.knownFailures,
    hash: run.hash,
    eventCount: run.eventCount,
    virtualMs: run.virtualMs,
    cpuMs,
    operationCount: history.columns.count,
    isIdle: isIdle(verdict),
    isCutShort:
      verdict.knownFailures &&
      (verdict.knownFailures.some(stopsTheSystem) || harnessNotes(history).some(haltsRun)),
    ...(faultsTooEarly(history, "programs" in verdict.checkers) && { isTooEarly: true }),
    ...(verdict.unknownBecause === "system-failed" && { hasSystemFailed: true }),
    responses: {
      gaps: (verdict.notTested ?? []).flatMap(({ kind, message, subject }) =>
        kind === "no-responses" && subject ? { subject, reason: message } : [],
      ),
      covered: verdict.checkers.availability?.covered ?? [],
    },
    timeliness: verdict.checkers.availability?.timeliness,
    isStarved: verdict.notTested?.some(({ kind }) => kind === "few-successes"),
    ...(limits.length > 0 && { limits }),
    faultCount: faults.reduce((sum, [, { installed }]) => sum + installed, 0),
    marks: {
      ...Object.fromEntries(marks),
      ...Object.fromEntries(faults.map(([fault, { installed }]) => [`fault ${fault}`, installed])),
    },
    ...modelOutcomesOf(verdict.checkers),
  };
}
