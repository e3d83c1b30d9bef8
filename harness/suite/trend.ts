import { perViolation, type ResultLine } from "../core/suites/results-log.ts";
import type {
  SuiteRunResult,
  Trend,
  TrendEffort,
  TrendMark,
  TrendRow,
} from "../core/suites/suite-run-result.ts";
import { median } from "../core/values/statistics.ts";
import { compareRunNames } from "./suite-run-names.ts";

/** Number of suite runs shown in each row. */
export const SUITE_RUNS_SHOWN = 14;

/** Returns the recent suite runs up to the given one. Jobs with violations come first. */
export function trendOf(suiteRun: SuiteRunResult, fullLog: readonly ResultLine[]): Trend {
  const log = fullLog.filter(({ runName }) => compareRunNames(runName, suiteRun.runName) <= 0);
  const suiteRuns = [...new Set([...log.map(({ runName }) => runName), suiteRun.runName])]
    .toSorted(compareRunNames)
    .slice(-SUITE_RUNS_SHOWN);
  const names = new Set([
    ...suiteRun.cells.map(({ task }) => task.cell.id),
    ...log.filter(({ runName }) => suiteRuns.includes(runName)).map(({ cell }) => cell),
  ]);
  const quarantined = new Set(suiteRun.quarantine.map(({ fingerprint }) => fingerprint));
  const rows = [...names].map((cell) => {
    const own = log.filter((line) => line.cell === cell);
    return {
      cell,
      suiteRuns: suiteRuns.map((runName) =>
        worstMark(
          own.filter((line) => line.runName === runName),
          quarantined,
        ),
      ),
      violations: own.filter(({ outcome }) => outcome === "violation").length,
      runs: own.length,
    };
  });
  const effort = suiteRuns.map((runName) => effortOf(runName, log));
  return {
    suiteRuns,
    effort,
    rows: rows.toSorted((left, right) => rank(left) - rank(right)),
    medianOps: median(effort.slice(0, -1).map(({ ops }) => ops)),
  };
}

const BY_SEVERITY = ["violation", "infrastructure", "unknown", "quarantined", "not-run", "passed"];

/** A job that ran with several seeds shows its worst outcome. */
function worstMark(
  lines: readonly ResultLine[],
  quarantined: ReadonlySet<string>,
): TrendMark | null {
  const marks = lines.flatMap(perViolation).map(({ fingerprint, runName, outcome, reason }) => {
    const isQuarantined = fingerprint !== null && quarantined.has(fingerprint);
    return {
      fingerprint,
      runName,
      reason,
      outcome: isQuarantined ? "quarantined" : outcome,
    } as const;
  });
  const weight = ({ outcome }: TrendMark): number => BY_SEVERITY.indexOf(outcome);
  return marks.toSorted((left, right) => weight(left) - weight(right))[0] ?? null;
}

/** Sorts jobs that did not pass in the latest suite run first, then jobs with earlier violations, then the rest. */
function rank({ suiteRuns, violations }: TrendRow): number {
  const last = suiteRuns.at(-1);
  if (last && last.outcome !== "passed") return BY_SEVERITY.indexOf(last.outcome);
  return violations > 0 ? BY_SEVERITY.length : BY_SEVERITY.length + 1;
}

function effortOf(runName: string, log: readonly ResultLine[]): TrendEffort {
  const lines = log.filter((line) => line.runName === runName);
  const sum = (of: (line: ResultLine) => number) => lines.reduce((all, line) => all + of(line), 0);
  const ops = sum(({ result }) => result.ops.invoked);
  return {
    runName,
    ops,
    indeterminate: ops === 0 ? null : sum(({ result }) => result.ops.info) / ops,
    faultsVerified: sum(({ result }) => result.faultsVerified),
  };
}
