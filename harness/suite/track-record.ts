import { perViolation, type ResultLine } from "../core/suites/results-log.ts";
import type { TrackRecord } from "../core/suites/suite-run-result.ts";
import { wilson } from "../core/values/statistics.ts";
import { compareRunNames } from "./suite-run-names.ts";

/** Returns one record per fingerprint, most recently seen first. */
export function trackRecords(unsorted: readonly ResultLine[]): readonly TrackRecord[] {
  const log = unsorted.toSorted((left, right) => compareRunNames(left.runName, right.runName));
  const byFingerprint = new Map<string, ResultLine[]>();
  for (const line of log.flatMap(perViolation)) {
    if (line.fingerprint === null) continue;
    const seen = byFingerprint.get(line.fingerprint);
    if (seen) seen.push(line);
    else byFingerprint.set(line.fingerprint, [line]);
  }
  return [...byFingerprint]
    .map(([fingerprint, seen]) => recordOf(fingerprint, seen, log))
    .toSorted((left, right) => compareRunNames(right.lastSeen.runName, left.lastSeen.runName));
}

function recordOf(
  fingerprint: string,
  seen: readonly ResultLine[],
  log: readonly ResultLine[],
): TrackRecord {
  const first = seen[0] as ResultLine;
  const last = seen.at(-1) as ResultLine;
  const cells = [...new Set(seen.map(({ cell }) => cell))];
  const conclusive = log.filter(
    (line) =>
      cells.includes(line.cell) &&
      compareRunNames(line.runName, first.runName) >= 0 &&
      (line.outcome === "violation" || line.outcome === "passed"),
  );
  const hits = seen.reduce((sum, line) => sum + line.hits, 0);
  const tries = conclusive
    .map((line) => perViolation(line).find((it) => it.fingerprint === fingerprint) ?? line)
    .reduce((sum, line) => sum + (line.tries || line.result.runs), 0);
  const later = conclusive.filter(({ runName }) => compareRunNames(runName, last.runName) > 0);
  const { violation } = last.result;
  return {
    fingerprint,
    cells,
    hits,
    tries,
    hitRate: wilson(hits, tries),
    example: last,
    anomaly: violation?.anomaly ?? "invalid",
    checker: violation?.checker ?? "",
    system: last.system,
    workload: violation?.workload ?? last.workload ?? "",
    nemesis: last.nemesis,
    firstSeen: { runName: first.runName, commit: first.commit },
    lastSeen: { runName: last.runName, commit: last.commit },
    runsSinceSeen: new Set(later.map(({ runName }) => runName)).size,
  };
}
