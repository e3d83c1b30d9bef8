import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { JobAttempt, JobResult } from "../core/suites/job-result.ts";
import { readResultsLog } from "../core/suites/results-log.ts";
import type { Config } from "../system/config.ts";
import { SuiteFolder } from "./suite-folder.ts";
import { passing, violating } from "./testing/scripted.ts";
import { runScriptedSuite } from "./testing/scripted-suite-run.ts";

const AXES = {
  system: ["quorum-kv", "raft-kv"],
  workload: ["register"],
  nemesis: ["partition"],
  driver: ["sim" as const],
};
const newFolder = (): SuiteFolder =>
  new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-expectations-")), "nightly");

describe("an expected violation", () => {
  const EXPECTED = "quorum-kv/register/partition/sim/5n";
  const expecting = (anomaly?: string): Config => ({
    suites: {
      nightly: {
        budget: 600,
        axes: AXES,
        expectations: [
          {
            match: { system: "quorum-kv" },
            outcome: "violation",
            why: "R=W=1",
            ...(anomaly === undefined ? {} : { anomaly }),
          },
        ],
      },
    },
  });
  const nightOf = async (config: Config, shows: (job: JobAttempt) => JobResult) => {
    const folder = newFolder();
    const suiteRun = await runScriptedSuite(folder, config, 1, (job) =>
      job.cell.startsWith("quorum-kv/") ? shows(job) : passing(job),
    );
    const line = readResultsLog(folder.log).find(({ cell }) => cell === EXPECTED);
    return { ...suiteRun, line };
  };

  test("passes the suite run when found, without reruns", async () => {
    const { code, jobs, suiteRun, line } = await nightOf(expecting(), (job) =>
      violating(job, "stale-read"),
    );
    expect([code, suiteRun.counts.passed, suiteRun.counts.violation]).toEqual([0, 2, 0]);
    expect(line).toMatchObject({ outcome: "passed", isExpected: true });
    expect(line?.reason).toBe("as expected (R=W=1): stale-read on key 1");
    expect(jobs).toHaveLength(2);
  });

  test("makes the suite run unknown when not found", async () => {
    const { code, suiteRun, line } = await nightOf(expecting(), passing);
    expect([code, suiteRun.objections.length]).toEqual([2, 1]);
    expect(line).toMatchObject({
      outcome: "unknown",
      reason: "the expected violation was not found: R=W=1",
    });
  });

  test("counts as a violation when the anomaly is a different one", async () => {
    const { code, line } = await nightOf(expecting("stale-read"), (job) =>
      violating(job, "lost-update"),
    );
    expect([code, line?.outcome]).toEqual([1, "violation"]);
    expect(line?.reason).toBe("expected stale-read, but found: lost-update on key 1");
  });
});

test("runs all configurations of a system, starting with those that have a known anomaly", async () => {
  const usual = { settings: {}, nemesis: null, nodeCount: 3, rationale: "why" };
  const catalogue = {
    whereItShows: () => null,
    configurationsOf: (system: string) => [
      { ...usual, workload: `${system}-1` },
      { ...usual, workload: `${system}-2`, shows: "lost-write", timeLimit: 45 },
    ],
  };
  const config: Config = {
    suites: { nightly: { budget: 600, axes: AXES, configurationsOf: ["redis"] } },
  };
  const known = "redis/redis-2/default/sim/3n";
  const play = (runner: (job: JobAttempt) => JobResult) =>
    runScriptedSuite(newFolder(), config, 1, runner, [], catalogue);
  const { code, jobs } = await play((job) =>
    job.cell === known ? violating(job, "lost-write") : passing(job),
  );
  expect(code).toBe(0);
  expect(jobs[0]).toMatchObject({ cell: known });
  expect(jobs[0]?.args.join(" ")).toContain("--time-limit 45");
  expect(jobs.map(({ cell }) => cell)).toContain("redis/redis-1/default/sim/3n");
  expect((await play(passing)).suiteRun.objections).toMatchObject([
    { exitCode: 2, cell: known, message: expect.stringContaining("a canary failed") },
  ]);
});

test("samples jobs in proportion to their weight", async () => {
  const nodeCounts = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  const config: Config = {
    suites: {
      nightly: {
        // The budget covers the stalest job of the workload and fault pair, and two more.
        budget: 30,
        axes: { ...AXES, system: ["raft-kv"], nodeCount: nodeCounts },
        weights: [{ match: { nodeCount: 9 }, weight: 20 }],
      },
    },
  };
  const folder = newFolder();
  const runs = new Map<string, number>();
  for (let n = 1; n <= 28; n++) {
    const { suiteRun } = await runScriptedSuite(folder, config, n, passing);
    for (const { line, task } of suiteRun.cells)
      if (line !== null && task.why === "fill")
        runs.set(task.cell.id, (runs.get(task.cell.id) ?? 0) + 1);
  }
  const heavy = runs.get("raft-kv/register/partition/sim/9n") ?? 0;
  runs.delete("raft-kv/register/partition/sim/9n");
  expect(heavy).toBeGreaterThan(15);
  for (const count of runs.values()) expect(count).toBeLessThan(heavy);
});
