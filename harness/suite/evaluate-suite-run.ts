import { perViolation, type ResultLine } from "../core/suites/results-log.ts";
import type {
  Objection,
  Quarantine,
  RecordedTask,
  SuiteRunResult,
  TaskResult,
  TrackRecord,
  ViolationStatus,
} from "../core/suites/suite-run-result.ts";
import { compareRunNames, dayOf } from "./suite-run-names.ts";
import { trackRecords } from "./track-record.ts";

export interface SuiteRunFacts {
  readonly suite: string;
  readonly runName: string;
  readonly tasks: readonly RecordedTask[];
  /** The results of all suite runs, including this one. Later suite runs are ignored. */
  readonly log: readonly ResultLine[];
  readonly quarantine: readonly Quarantine[];
  /** Other problems with the suite run, such as missing shards. */
  readonly problems?: readonly string[];
}

/**
 * Evaluates a suite run. From most to least severe: a violation that is not under an active quarantine (exit code 1),
 * an infrastructure error (255), and an inconclusive result (2). A missed canary or an expired quarantine makes the
 * whole suite run inconclusive.
 */
export function evaluateSuiteRun(facts: SuiteRunFacts): SuiteRunResult {
  const { runName, suite, tasks } = facts;
  const log = facts.log.filter((line) => compareRunNames(line.runName, runName) <= 0);
  const records = trackRecords(log);
  const renamed = new Map(log.flatMap((line) => Object.entries(line.formerFingerprints ?? {})));
  const inherited = [...renamed].flatMap(([fingerprint, former]) =>
    facts.quarantine.flatMap((it) => (it.fingerprint === former ? { ...it, fingerprint } : [])),
  );
  const quarantine = [...facts.quarantine, ...inherited].map((entry) => ({
    ...entry,
    isExpired: dayOf(runName) > entry.until,
  }));
  const lines = new Map(
    log.filter((line) => line.runName === runName).map((line) => [line.task, line]),
  );
  const jobs = tasks.map((task) => {
    const logged = lines.get(task.id) ?? null;
    const isOpen = (it: ResultLine) => statusOf(it, records, quarantine) !== "quarantined";
    const line = logged && (perViolation(logged).find(isOpen) ?? logged);
    return { task, line, standing: statusOf(line, records, quarantine) };
  });
  const canaries = jobs.filter(({ task }) => task.why === "canary");
  const of = (outcome: ResultLine["outcome"]) =>
    jobs.filter(({ line }) => line?.outcome === outcome).length;
  const quarantined = jobs.filter(({ standing }) => standing === "quarantined").length;
  return {
    suite,
    runName,
    cells: jobs,
    records,
    quarantine,
    counts: {
      violation: of("violation") - quarantined,
      quarantined,
      unknown: of("unknown"),
      infrastructure: of("infrastructure"),
      notRun: jobs.filter(({ line }) => line === null).length,
      passed: of("passed"),
    },
    canaries: {
      planned: canaries.length,
      found: canaries.filter(({ line }) => line?.outcome === "passed").length,
    },
    objections: objectionsTo(jobs, quarantine, facts.problems ?? []),
  };
}

function statusOf(
  line: ResultLine | null,
  records: readonly TrackRecord[],
  quarantine: SuiteRunResult["quarantine"],
): ViolationStatus | null {
  if (line?.outcome !== "violation") return null;
  const entry = quarantine.find(({ fingerprint }) => fingerprint === line.fingerprint);
  if (entry) return entry.isExpired ? "quarantine-expired" : "quarantined";
  const record = records.find(({ fingerprint }) => fingerprint === line.fingerprint);
  return record?.firstSeen.runName === line.runName ? "new" : "known";
}

function objectionsTo(
  jobs: readonly TaskResult[],
  quarantine: SuiteRunResult["quarantine"],
  problems: readonly string[],
): readonly Objection[] {
  const objections: Objection[] = [];
  const object = (exitCode: Objection["exitCode"], message: string, job: string | null) =>
    objections.push({ exitCode, message, cell: job });
  for (const { line, standing, task } of jobs) {
    if (task.why === "canary" && line?.outcome !== "passed")
      object(2, `inconclusive, as a canary failed: ${line?.reason ?? NOT_RUN}`, task.id);
    if (standing === "quarantined" && line?.result.doubt) object(2, line.result.doubt, task.id);
    if (line === null || standing === "quarantined") continue;
    if (line.outcome === "violation") object(1, `${standing}: ${line.reason}`, task.id);
    if (line.outcome === "infrastructure") object(255, line.reason, task.id);
    if (line.outcome === "unknown" && task.why !== "canary") object(2, line.reason, task.id);
  }
  for (const { fingerprint, isExpired, owner, until } of quarantine)
    if (isExpired)
      object(
        2,
        `the quarantine of ${fingerprint} (${owner}) expired on ${until}: fix the bug, or extend the quarantine`,
        null,
      );
  for (const problem of problems) object(255, problem, null);
  const planned = jobs.filter(({ task }) => task.why !== "canary");
  if (planned.length > 0 && planned.every(({ line }) => line === null))
    object(2, "no job was run: none fit into the budget", null);
  const rank = ({ exitCode }: Objection): number => [1, 255, 2].indexOf(exitCode);
  return objections.toSorted((left, right) => rank(left) - rank(right));
}

const NOT_RUN = "the canary was not run because it did not fit into the budget";
