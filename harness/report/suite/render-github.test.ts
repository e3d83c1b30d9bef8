import { expect, test } from "vitest";
import type { ResultLine } from "../../core/suites/results-log.ts";
import type { SuiteRunResult } from "../../core/suites/suite-run-result.ts";
import { evaluateSuiteRun } from "../../suite/evaluate-suite-run.ts";
import { violating } from "../../suite/testing/scripted.ts";
import { annotations, renderSuiteSummary } from "./render-github.ts";

const NIGHT = "2026-11-20";

/** A suite run in which every job has a violation, with a reason that contains markup. */
function badNight(cells: number, reason: string): SuiteRunResult {
  const ids = Array.from({ length: cells }, (_, n) => `cell-${n}`);
  const job = { suite: "s", runName: NIGHT, cell: "", args: [], seed: 1, attempt: 1, limitMs: 1 };
  const log = ids.map(
    (id): ResultLine => ({
      schema: 1,
      suite: "s",
      runName: NIGHT,
      task: id,
      cell: id,
      why: "fill",
      reason,
      outcome: "violation",
      fingerprint: "0123456789ab",
      bug: null,
      isExpected: false,
      system: "x",
      workload: null,
      nemesis: null,
      driver: "sim",
      attempts: 1,
      hits: 1,
      tries: 1,
      elapsedMs: 1,
      commit: null,
      finishedAt: `${NIGHT}T03:00:00Z`,
      result: violating(job, "x"),
    }),
  );
  const tasks = ids.map((id) => ({
    ...({ id, why: "fill", seed: 1, estimateMs: 1 } as const),
    cell: { id, system: "x", workload: null, nemesis: null, driver: "sim", bug: null } as const,
  }));
  return evaluateSuiteRun({ suite: "s", runName: NIGHT, tasks, log, quarantine: [] });
}

test("tutorial: the verdict comes first, then the jobs, then the commands to reproduce", () => {
  const summary = renderSuiteSummary(badNight(1, "stale | read"));
  expect(summary).toMatch(/^### ❌ FAIL: `s`, run `2026-11-20`/);
  expect(summary).toContain("| `cell-0` | violation, new | `stale \\| read` |");
  expect(summary).toContain("reproduce: `npx faultline");
});

test("a summary stays within GitHub's size limit and counts the omitted jobs", () => {
  const suiteRun = badNight(5_000, "r".repeat(290));
  const summary = renderSuiteSummary(suiteRun, 100_000);
  expect(Buffer.byteLength(summary)).toBeLessThanOrEqual(100_000);
  expect(summary).toMatch(/4\d\d\d more jobs /);
  expect(summary).toContain("reproduce: ");
  expect(Buffer.byteLength(renderSuiteSummary(suiteRun))).toBeLessThan(1_024 * 1_024);
});

test("writes at most ten annotations of a kind, and a reason cannot inject one", () => {
  const lines = annotations(badNight(30, "100 %\n::error::owned")).trimEnd().split("\n");
  expect(lines).toHaveLength(10);
  for (const line of lines)
    expect(line).toMatch(/^::error title=s%3A cell-\d+::new: 100 %25 ⏎ ::error::owned$/);
});
