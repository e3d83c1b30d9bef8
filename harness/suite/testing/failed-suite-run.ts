import type { ResultLine } from "../../core/suites/results-log.ts";
import { renderTrendPage } from "../../report/suite/trend-page.tsx";
import { evaluateSuiteRun } from "../evaluate-suite-run.ts";
import { trendOf } from "../trend.ts";
import { passing, violating } from "./scripted.ts";

const HOSTILE = `</style><script>document.title="owned"</script><img src=x onerror=alert(1)>`;

function line(n: number, cell: string, more: Partial<ResultLine> = {}): ResultLine {
  const runName = `2026-11-${10 + n}`;
  const job = { suite: "s", runName, cell, args: ["run", "x"], seed: n, attempt: 1, limitMs: 1 };
  return {
    schema: 1,
    suite: "s",
    runName,
    task: cell,
    cell,
    why: "fill",
    outcome: "passed",
    reason: "fine",
    fingerprint: null,
    bug: null,
    isExpected: false,
    system: "x",
    workload: null,
    nemesis: null,
    driver: "sim",
    attempts: 1,
    hits: 0,
    tries: 0,
    elapsedMs: 1,
    commit: null,
    result: passing(job),
    finishedAt: `${runName}T03:00:00Z`,
    ...more,
  };
}

/** Renders the page of a third suite run: a violation with HTML in its reason, a pass, and a job that did not run. */
export function pageOfFailedSuiteRun(): string {
  const bad = { outcome: "violation", reason: HOSTILE, fingerprint: "0123456789ab" } as const;
  const job = { suite: "s", runName: "", cell: "", args: [], seed: 1, attempt: 1, limitMs: 1 };
  const result = { ...violating(job, "G2-item"), folder: "nights/2026-11-13/cells/a b" };
  const log = [
    ...[1, 2, 3].map((n) => line(n, "a/good")),
    line(2, "b/bad"),
    line(3, "b/bad", { ...bad, result, hits: 2, tries: 4 }),
  ];
  const tasks = ["a/good", "b/bad", "c/late"].map((id) => ({
    ...({ id, why: "fill", seed: 1, estimateMs: 1 } as const),
    cell: { id, system: "x", workload: null, nemesis: null, driver: "sim", bug: null } as const,
  }));
  const suiteRun = evaluateSuiteRun({
    suite: "s",
    runName: "2026-11-13",
    tasks,
    log: log,
    quarantine: [],
  });
  return renderTrendPage(suiteRun, trendOf(suiteRun, log));
}
