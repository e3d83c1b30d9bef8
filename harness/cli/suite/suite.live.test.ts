import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { readResultsLog } from "../../core/suites/results-log.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { folderWith } from "../../run/template/testing/project.ts";

const MAIN = compiledEntry("harness/cli/main.js");
const CONFIG = `
import { defineConfig } from "faultline";
const timeLimit: number = 2;
export default defineConfig({
  suites: {
    small: {
  // Enough for all jobs, even on a busy machine.
      budget: 600,
      jobs: 1,
      axes: { system: ["raft-kv"], workload: ["register"], nemesis: ["none"], driver: ["sim"], nodeCount: [1, 3, 5] },
      canaries: [{ system: "quorum-kv", bug: "first-reply-wins", timeLimit: 12 }],
      run: { timeLimit, nemesisInterval: 1 },
    },
  },
});
`;

/** Creates a folder with a configuration, outside any package. */
function project(config = CONFIG): string {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-suite-")));
  writeFileSync(join(cwd, "faultline.config.ts"), config);
  return cwd;
}

function faultline(cwd: string, ...args: readonly string[]) {
  return execa(process.execPath, [MAIN, "suite", ...args], {
    cwd,
    reject: false,
    stdin: "ignore",
    extendEnv: true,
    env: { GITHUB_ACTIONS: "", GITHUB_STEP_SUMMARY: "" },
  });
}

const resultsLogOf = (cwd: string) => join(cwd, "results", "suites", "small", "ledger.jsonl");

test("tutorial: plan a suite, run it, and inspect its output", async () => {
  const cwd = project();
  const plan = JSON.parse((await faultline(cwd, "plan", "small", "--json")).stdout);
  expect(plan.cells).toHaveLength(4);
  expect(plan.cells[0]).toMatchObject({
    why: "canary",
    cell: "quorum-kv[conflict=abd]+first-reply-wins/sessions/default/sim/5n",
    fits: true,
    estimatedSeconds: expect.any(Number),
  });
  expect(existsSync(join(cwd, "results"))).toBe(false);

  const run = await faultline(cwd, "run", "small", "--json");
  expect(run.exitCode, run.stderr).toBe(0);
  expect(JSON.parse(run.stdout)).toMatchObject({
    counts: { passed: 4, violation: 0, notRun: 0 },
    canaries: { planned: 1, found: 1 },
    objections: [],
  });
  const folder = join(cwd, "results", "suites", "small");
  expect(readFileSync(join(folder, "junit.xml"), "utf8")).toContain('tests="4" failures="0"');
  expect(readFileSync(join(folder, "index.html"), "utf8")).toContain("PASS: small, run ");
  for (const { result } of readResultsLog(resultsLogOf(cwd)))
    expect(existsSync(join(folder, result.folder ?? "", "report.html"))).toBe(true);
});

test("resumes after kill -9 or Ctrl-C without rerunning finished jobs", async () => {
  const cwd = project();
  const night = ["run", "small", "--night", "2026-11-20"] as const;
  const folder = join(cwd, "results", "suites", "small");
  const isFinished = (count: number) => () => readResultsLog(resultsLogOf(cwd)).length >= count;
  // Interrupt during the first job, and again after some jobs have finished.
  await endWhen(() => existsSync(join(folder, "nights")), "SIGKILL", faultline(cwd, ...night));
  expect(readResultsLog(resultsLogOf(cwd))).toEqual([]);
  const stopped = await endWhen(isFinished(1), "SIGINT", faultline(cwd, ...night));
  expect(stopped).toMatchObject({ exitCode: 130, stderr: expect.stringContaining("Stopping") });
  await endWhen(isFinished(2), "SIGKILL", faultline(cwd, ...night));
  const before = readResultsLog(resultsLogOf(cwd));
  expect(before.length).toBeGreaterThanOrEqual(2);
  expect(before.length).toBeLessThan(4);

  const last = await faultline(cwd, ...night);
  expect(last.exitCode, last.stderr).toBe(0);
  expect(last.stderr).toContain(`resuming after ${before.length} finished jobs`);
  const lines = readFileSync(resultsLogOf(cwd), "utf8").trim().split("\n");
  expect(lines).toHaveLength(4);
  expect(readResultsLog(resultsLogOf(cwd)).slice(0, before.length)).toEqual(before);
  // A job that ran again would have a second folder.
  const cells = join(folder, "nights", "2026-11-20", "cells");
  for (const { cell } of before.slice(1))
    expect(readdirSync(join(cells, cell.replace(/[^A-Za-z0-9._=+-]+/g, "_")))).toHaveLength(1);

  const over = await faultline(cwd, ...night);
  expect(over.exitCode).toBe(254);
  expect(over.stderr).toContain("2026-11-20 has already finished");
});

test("a violation in the history of a killed job counts, without a retry", async () => {
  const cwd = folderWith({
    "t/singleton_driver_a": "#!/bin/sh\nexit 1",
    "t/eventually_a": "#!/bin/sh\nkill -9 $JOB",
    "faultline.config.ts": `import { defineSystem, testTemplate } from "faultline";
      const workloads = [testTemplate({ folder: "t", env: { JOB: process.pid } })];
      const roles = { idle: { command: ["sleep", "60"] } };
      const axes = { system: ["app"], workload: ["template"], faults: ["none"], driver: ["local"] };
      export default {
        systems: [defineSystem({ name: "app", sharesNetwork: true, roles, workloads })],
        suites: { small: { budget: 600, remeasure: 0, axes, run: { timeLimit: 1 } } },
      };`,
  });
  const { exitCode, stderr } = await faultline(cwd, "run", "small");
  expect(exitCode, stderr).toBe(1);
  expect(readResultsLog(resultsLogOf(cwd))).toMatchObject([{ attempts: 1, result: { runs: 0 } }]);
});

async function endWhen(
  isTime: () => boolean,
  signal: NodeJS.Signals,
  run: ReturnType<typeof faultline>,
) {
  const ended = run.then(() => true);
  while (!isTime()) {
    const hasEnded = await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, 20))]);
    if (hasEnded) throw new Error(`it ended too soon: ${(await run).stderr}`);
  }
  run.kill(signal);
  return run;
}
