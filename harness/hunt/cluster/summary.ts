import { faultSubject } from "../../checkers/check-run.ts";
import { assertionMarks, UNMET_GOALS } from "../../core/history/sometimes.ts";
import { stopsTheSystem } from "../../core/verdicts/failure-groups.ts";
import type { NotTestedKind } from "../../core/verdicts/not-tested.ts";
import { doubtsOf } from "../../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { fingerprintOf, groupOf } from "../fingerprint.ts";
import { lostRun, type RunSummary } from "../run-summary.ts";

/** Lack of CPU excuses no doubt of these checkers, such as a failed recovery, a stuck node or a failed undo. */
const NEVER_EXCUSED = [
  "faultline",
  "availability",
  "nodes",
  "nemesis",
  "audit",
  "exceptions",
  "invariants",
  "completion",
];
const LACKS_READS =
  /audited|No replica has|final read|was last read|ms or more after|ends too soon|No operation/;
/** A hunt reports these for all of its runs together. */
const OF_WHOLE_HUNT: readonly NotTestedKind[] = ["no-faults", "no-failover", "fault-unavailable"];
/** These still hold if another run has tested the fault. */
const LASTING: readonly NotTestedKind[] = [
  "fault-incomplete",
  "injection-failed",
  "trigger-not-fired",
];

/**
 * What a run on real nodes adds to its hunt.
 * @param excessLoad the machine's load, if it was high enough to distort the run.
 */
export function summaryOf(
  verdict: VerdictDocument,
  faultCount: number,
  excessLoad: number | null,
): RunSummary {
  const { checkers, gaps = [], knownFailures = [], notTested = [], problems } = verdict;
  // Without its nodes, a run has no final reads and no audit. Other runs must make up for those.
  const isStopped = knownFailures.some((it) => stopsTheSystem(it) || it.startsWith("logs/"));
  const doubts = (verdict.doubts ?? []).filter(
    ({ name, reason }) => name !== undefined || !isStopped || !LACKS_READS.test(reason),
  );
  const doubt = checkers.faultline?.reason ?? problems[0] ?? doubts[0]?.reason;
  const valid = verdict.valid === true && doubt !== undefined ? "unknown" : verdict.valid;
  const reason = (valid === "unknown" && doubt) || verdict.reason;
  const isHealthy =
    problems.length === 0 &&
    NEVER_EXCUSED.every((name) => doubtsOf(checkers[name] ?? { valid: true }).length === 0);
  const load = valid === "unknown" && doubt !== undefined && isHealthy ? excessLoad : null;
  return {
    ...lostRun(load === null ? reason : `${reason} The machine's load was ${load.toFixed(1)}.`),
    valid,
    fingerprint: fingerprintOf(verdict),
    group: groupOf(verdict),
    known: verdict.knownFailures,
    operationCount: verdict.ops.total.invoked,
    marks: Object.fromEntries(assertionMarks(verdict)),
    faultCount,
    isIdle: load !== null,
    ...(isStopped && valid === "unknown" && doubt === undefined && { isCutShort: true }),
    ...(verdict.unknownBecause === "system-failed" && { hasSystemFailed: true }),
    timeliness: checkers.availability?.timeliness,
    evidence: {
      doubt: doubt ?? null,
      gaps,
      // A run that was not decided proves nothing about its faults and operations.
      covered: load === null ? Object.values(checkers).flatMap((it) => it.covered ?? []) : [],
      notTested: notTested
        .filter(({ kind, subject }) => !OF_WHOLE_HUNT.includes(kind) && subject !== UNMET_GOALS)
        .map(({ fault, kind, message, subject }) => ({
          kind,
          message,
          subject: fault && !LASTING.includes(kind) ? faultSubject(fault) : subject,
        })),
    },
  };
}
