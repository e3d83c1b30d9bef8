import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { JobAttempt, JobResult } from "../core/suites/job-result.ts";
import { readResultsLog } from "../core/suites/results-log.ts";
import type { Quarantine, SuiteRunResult } from "../core/suites/suite-run-result.ts";
import { renderSuiteJunit } from "../report/suite/render-junit.ts";
import { renderSuiteText } from "../report/suite/render-text.ts";
import type { Config } from "../system/config.ts";
import { SuiteFolder } from "./suite-folder.ts";
import { passing, violating } from "./testing/scripted.ts";
import {
  runScriptedSuite,
  type ScriptedSuiteRun,
  suiteRunName,
} from "./testing/scripted-suite-run.ts";

const CONFIG: Config = {
  suites: {
    nightly: {
      budget: 600,
      axes: {
        system: ["raft-kv"],
        workload: ["register", "set"],
        nemesis: ["partition", "kill", "pause"],
        driver: ["local"],
      },
      canaries: [{ system: "raft-kv", bug: "stale-read" }],
    },
  },
};
const runSuite = (
  folder: SuiteFolder,
  n: number,
  script: (job: JobAttempt) => JobResult,
  quarantine: readonly Quarantine[] = [],
): Promise<ScriptedSuiteRun> => runScriptedSuite(folder, CONFIG, n, script, quarantine);

const isCanary = ({ args }: JobAttempt): boolean => args.includes("--bug");

describe("fourteen suite runs, with a bug introduced in the fifth and fixed in the ninth", () => {
  const CELL = "raft-kv/register/partition/local/5n";
  /** The bug appears in the first run of a seed, and in one of three reruns. */
  const script = (n: number) => (job: JobAttempt) => {
    if (isCanary(job)) return violating(job, "nonlinearizable");
    const isThere = n >= 5 && n < 9 && job.cell.split("#")[0] === CELL;
    return isThere && job.attempt % 3 === 1 ? violating(job, "stale-read") : passing(job);
  };

  test("exit codes, first and last seen, hit rate, order, quarantine and trend", async () => {
    const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-nights-")), "nightly");
    const quarantine: Quarantine[] = [];
    const nights: ScriptedSuiteRun[] = [];
    for (let n = 1; n <= 14; n++) {
      nights.push(await runSuite(folder, n, script(n), quarantine));
      const [record] = nights.at(-1)?.suiteRun.records ?? [];
      // After the sixth suite run, the violation is quarantined until the seventh day.
      if (n === 6 && record)
        quarantine.push({
          fingerprint: record.fingerprint,
          owner: "ada",
          until: suiteRunName(7),
          link: "https://example.org/28",
        });
    }
    // Fails on 5 and 6, is quarantined on 7, and expires on 8. After the fix, the expired entry remains.
    expect(nights.map(({ code }) => code)).toEqual([0, 0, 0, 0, 1, 1, 0, 1, 2, 2, 2, 2, 2, 2]);
    const standings = nights.map(
      ({ suiteRun }) => suiteRun.cells.find(({ line }) => line?.outcome === "violation")?.standing,
    );
    expect(standings.slice(4, 8)).toEqual(["new", "known", "quarantined", "quarantine-expired"]);

    const [record, ...others] = nights.at(-1)?.suiteRun.records ?? [];
    expect(others).toEqual([]);
    expect(record).toMatchObject({
      anomaly: "stale-read",
      cells: [CELL],
      runsSinceSeen: 6,
      firstSeen: { runName: suiteRunName(5), commit: "c0ffee5" },
      lastSeen: { runName: suiteRunName(8), commit: "c0ffee8" },
    });
    // Each violation appeared once, and then in one of three reruns.
    const violations = readResultsLog(folder.log).filter(({ outcome }) => outcome === "violation");
    expect(violations.every(({ hits, tries }) => hits === 2 && tries === 4)).toBe(true);
    expect(record?.hits).toBe(2 * violations.length);
    expect(record?.hitRate.low).toBeGreaterThan(0.1);
    expect(record?.hitRate.high).toBeLessThan(0.7);

    // Failing seeds run right after the canaries. After the fix, they remain as regression seeds.
    const why = (n: number) => nights[n - 1]?.suiteRun.cells.map(({ task }) => task.why) ?? [];
    expect(why(6).slice(0, 2)).toEqual(["canary", "failing"]);
    expect(why(9).filter((each) => each === "failing")).toHaveLength(4);
    expect(why(10)).not.toContain("failing");
    expect(why(10).slice(0, 2)).toEqual(["canary", "regression"]);

    const page = readFileSync(join(folder.path, "index.html"), "utf8");
    const rows = page.split("<tr>").map((row) => row.replace(/<[^>]*>/g, ""));
    expect(rows.find((row) => row.startsWith(CELL))).toContain("✓✓✓✓qqqq✓✓✓✓✓✓");
    expect(page).toContain(`${suiteRunName(8)} (c0ffee8), not seen for 6 suite runs`);
    expect(page).toContain("ada, expired 2026-11-07");
    expect(renderSuiteJunit(nights[6]?.suiteRun as SuiteRunResult)).toContain('type="quarantined"');
  });
});

test("a missed canary makes the suite run unknown, but a violation takes precedence", async () => {
  const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-canary-")), "nightly");
  const missed = await runSuite(folder, 1, (job) => passing(job));
  expect(missed.code).toBe(2);
  expect(missed.suiteRun.objections[0]?.message).toContain(
    "did not find the planted bug stale-read",
  );
  const both = await runSuite(folder, 2, (job) =>
    job.cell.includes("/set/kill/") ? violating(job, "lost-write") : passing(job),
  );
  expect(both.code).toBe(1);
});

test("an infrastructure error is retried once, and a violation never", async () => {
  const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-infra-")), "nightly");
  const { code, suiteRun, jobs } = await runSuite(folder, 1, (job) => {
    if (isCanary(job)) return violating(job, "nonlinearizable");
    if (job.cell.includes("/set/kill/"))
      return passing(job, { outcome: "infrastructure", reason: "no space left on device" });
    if (job.cell.includes("/set/pause/") && job.attempt === 1)
      return passing(job, { outcome: "infrastructure", reason: "the engine went away" });
    if (job.cell.includes("/register/kill/") && job.attempt === 1) return violating(job, "G1c");
    return passing(job);
  });
  const line = (part: string) => suiteRun.cells.find(({ task }) => task.id.includes(part))?.line;
  expect(line("/set/kill/")).toMatchObject({ outcome: "infrastructure", attempts: 2 });
  expect(line("/set/pause/")).toMatchObject({ outcome: "passed", attempts: 2 });
  // It stays a violation although three reruns did not reproduce it.
  expect(line("/register/kill/")).toMatchObject({ outcome: "violation", hits: 1, tries: 4 });
  expect(jobs.filter(({ cell }) => cell.includes("/set/kill/"))).toHaveLength(2);
  expect(code).toBe(1);
  expect(suiteRun.objections.map(({ exitCode }) => exitCode)).toEqual([1, 255]);
});

test("a run with too little fault coverage is retried once, and other unknown runs are not", async () => {
  const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-thin-")), "nightly");
  const thin = { outcome: "unknown", isTooThin: true } as const;
  const { suiteRun } = await runSuite(folder, 1, (job) => {
    if (isCanary(job)) return violating(job, "nonlinearizable");
    if (job.cell.includes("/set/kill/")) return passing(job, thin);
    if (job.cell.includes("/set/pause/") && job.attempt === 1) return passing(job, thin);
    if (job.cell.includes("/register/kill/") && job.attempt === 1)
      return passing(job, { outcome: "unknown", reason: "n1 crashed" });
    return passing(job);
  });
  const line = (part: string) => suiteRun.cells.find(({ task }) => task.id.includes(part))?.line;
  expect(line("/set/kill/")).toMatchObject({ outcome: "unknown", attempts: 2 });
  expect(line("/set/pause/")).toMatchObject({ outcome: "passed", attempts: 2 });
  expect(line("/register/kill/")).toMatchObject({ outcome: "unknown", attempts: 1 });
  expect(renderSuiteText(suiteRun)).toContain("2 jobs needed a second attempt");
});

test("reports jobs that did not fit into the budget first, and is unknown if no job ran", async () => {
  const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-budget-")), "nightly");
  const { suiteRun, code } = await runSuite(folder, 1, (job) =>
    isCanary(job) ? { ...violating(job, "nonlinearizable"), durationMs: 590_000 } : passing(job),
  );
  expect(suiteRun.counts).toMatchObject({ passed: 1, notRun: 6 });
  expect(suiteRun.canaries).toEqual({ planned: 1, found: 1 });
  expect(renderSuiteJunit(suiteRun)).toMatch(/<testcase [^>]*><skipped message="Only 0 of 6 jobs/);
  expect(renderSuiteText(suiteRun)).toMatch(/^0 of 6 jobs were run: UNKNOWN {2}nightly, run/);
  expect(code).toBe(2);
  // The next suite run starts with the least recently run job.
  const slow = (job: JobAttempt) =>
    isCanary(job) ? { ...violating(job, "nonlinearizable"), durationMs: 570_000 } : passing(job);
  const next = await runSuite(folder, 2, slow);
  const third = await runSuite(folder, 3, slow);
  expect(next.code).toBe(0);
  expect(renderSuiteText(next.suiteRun)).toMatch(/^1 of 6 jobs was run: PASS/);
  const ran = ({ suiteRun: { cells } }: ScriptedSuiteRun) =>
    cells.filter(({ line, task }) => line && task.why !== "canary").map(({ task }) => task.id);
  expect(ran(next)).toHaveLength(1);
  // The job that is known to be quick still fits after it.
  expect(ran(third)).toHaveLength(2);
  expect(ran(third)[0]).not.toEqual(ran(next)[0]);
  expect(ran(third)[1]).toEqual(ran(next)[0]);
});

test("aborts jobs that overrun the budget, including canaries", async () => {
  const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-late-")), "nightly");
  /** Every job hangs until it is stopped. */
  const hanging = (job: JobAttempt) =>
    passing(job, { outcome: "infrastructure", reason: "it hung", durationMs: job.limitMs });
  const missed = await runSuite(folder, 1, (job) => hanging(job));
  const spentMs = missed.jobs.reduce((sum, { limitMs }) => sum + limitMs, 0);
  expect(spentMs).toBe(660_000);
  expect(missed.code).toBe(255);

  const late = await runSuite(folder, 2, (job) =>
    isCanary(job) ? hanging({ ...job, limitMs: 700_000 }) : passing(job),
  );
  expect(late.suiteRun.canaries).toEqual({ planned: 1, found: 0 });
  expect(late.suiteRun.objections.map(({ message }) => message)).toContainEqual(
    expect.stringContaining("the canary was missed"),
  );
});
