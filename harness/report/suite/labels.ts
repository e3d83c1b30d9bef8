import type {
  SuiteRunResult,
  TaskResult,
  TrackRecord,
} from "../../core/suites/suite-run-result.ts";
import { countOf, countText } from "../../core/text/numbers.ts";
import { plural } from "../../core/values/plural.ts";
import { plainNameOf } from "../../core/verdicts/anomaly-names.ts";

export type SuiteVerdict = "PASS" | "FAIL" | "UNKNOWN" | "ERROR";

/** Returns the one-word verdict of a suite run. */
export function suiteVerdictOf({ objections }: Pick<SuiteRunResult, "objections">): SuiteVerdict {
  switch (objections[0]?.exitCode) {
    case 1:
      return "FAIL";
    case 255:
      return "ERROR";
    case 2:
      return "UNKNOWN";
    default:
      return "PASS";
  }
}

/** Returns the verdict, prefixed with the coverage if that is incomplete: `3 of 43 jobs were run: PASS`. */
export function verdictText(suiteRun: SuiteRunResult): string {
  const coverage = coverageText(suiteRun);
  return coverage === null ? suiteVerdictOf(suiteRun) : `${coverage}: ${suiteVerdictOf(suiteRun)}`;
}

/** Describes how many planned jobs ran, not counting canaries. Returns null if all of them ran. */
export function coverageText({ cells }: Pick<SuiteRunResult, "cells">): string | null {
  const planned = cells.filter(({ task }) => task.why !== "canary");
  const run = planned.filter(({ line }) => line !== null).length;
  if (run === planned.length) return null;
  return `${countText(run)} of ${countOf(planned.length, "job")} ${run === 1 ? "was" : "were"} run`;
}

/** Lists the number of jobs with each outcome. Omits zero counts, except for "passed". */
export function countsText({ canaries, counts, cells }: SuiteRunResult): string {
  const fresh = cells.filter(({ standing }) => standing === "new").length;
  const parts: readonly (readonly [number, string])[] = [
    [counts.violation, `failed${fresh > 0 ? ` (${fresh} new)` : ""}`],
    [counts.quarantined, "quarantined"],
    [counts.unknown, "unknown"],
    [counts.infrastructure, "with infrastructure errors"],
    [counts.passed - canaries.found, "passed"],
    [counts.notRun, "not run"],
  ];
  const listed = parts.flatMap(([count, what]) =>
    count === 0 && what !== "passed" ? [] : [`${countText(count)} ${what}`],
  );
  const planned = countOf(canaries.planned, "canary", "canaries");
  const repeated = cells.filter(({ line }) => line !== null && line.attempts > 1).length;
  return [
    listed.join(", "),
    ...(canaries.planned > 0 ? [`${canaries.found} of ${planned} found`] : []),
    ...(repeated > 0 ? [`${countOf(repeated, "job")} needed a second attempt`] : []),
  ].join("; ");
}

/** Returns a short label for a job's outcome. */
export function outcomeLabel({ line, standing }: TaskResult): string {
  if (line === null) return "not run";
  if (line.outcome !== "violation") return line.outcome;
  return standing === "quarantined" ? "quarantined" : `violation, ${standing ?? ""}`;
}

/** Formats an anomaly, for example `write skew (G2-item)`. */
export function anomalyText(anomaly: string): string {
  const name = plainNameOf(anomaly);
  return name === anomaly ? name : `${name} (${anomaly})`;
}

/** Formats a reproduction rate, for example `3 of 20 runs (5 % to 36 %)`. */
export function hitText({
  hitRate,
  hits,
  tries,
}: Pick<TrackRecord, "hits" | "tries" | "hitRate">): string {
  return `${hits} of ${plural(tries, "run")} (${percent(hitRate.low)} to ${percent(hitRate.high)})`;
}

function percent(rate: number): string {
  return `${Math.round(100 * rate)} %`;
}
