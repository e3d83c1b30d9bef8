import { existsSync, mkdtempSync, readFileSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { compiledEntry } from "../node/compiled-entry.ts";
import {
  crash,
  expectNothingLost,
  hasOkOperation,
  processesOf,
  REAPED_MS,
} from "./testing/crash.ts";
import { waitUntil } from "./testing/wait-until.ts";

/** Total number of kills, shared with crash.docker.test.ts. Use 50 for a thorough search. */
const CRASHES = Number(process.env.FAULTLINE_CRASHES ?? 7);

const SUITE_CONFIG = `export default { suites: { night: {
  budget: 600, jobs: 2,
  axes: { system: ["raft-kv"], workload: ["register"], nemesis: ["pause,partition"], driver: ["local"], nodeCount: [3, 5] },
  run: { timeLimit: 30, nemesisInterval: 1 },
} } };`;

const hasProcesses = (count) => (cwd) => processesOf(cwd).length >= count;

const CASES = [
  {
    name: "run, while nodes are partitioned, killed and paused",
    args: (seed) => [
      "run",
      "raft-kv",
      "--nemesis-interval",
      "1",
      "--time-limit",
      "40",
      "--seed",
      seed,
    ],
    hasBegun: hasOkOperation,
    withinMs: 8_000,
  },
  {
    name: "run --on sim",
    args: (seed) => ["run", "raft-kv", "--on", "sim", "--time-limit", "600", "--seed", seed],
    hasBegun: hasOkOperation,
    withinMs: 4_000,
  },
  {
    name: "hunt and its workers",
    args: (seed) => ["hunt", "raft-kv", "--jobs", "2", "--seed", seed],
    hasBegun: hasProcesses(3),
    withinMs: 6_000,
  },
  {
    name: "suite run and its jobs",
    args: () => ["suite", "run", "night", "--run-name", "2026-01-01"],
    config: SUITE_CONFIG,
    hasBegun: hasProcesses(8),
    withinMs: 10_000,
  },
  {
    name: "a worker of suite run",
    args: () => ["suite", "run", "night", "--run-name", "2026-01-01"],
    config: SUITE_CONFIG,
    hasBegun: hasProcesses(8),
    withinMs: 10_000,
    first: /cell-main/,
  },
];

describe.skipIf(!existsSync("/proc/self/environ"))("kill -9", () => {
  const kills = Array.from({ length: Math.ceil(0.7 * CRASHES) }, (_, seed) => seed);
  test.each(kills.map((seed) => ({ seed, course: CASES[seed % CASES.length] })))(
    `leaves no process after ${REAPED_MS / 1_000} s, and loses no recorded operation: $course.name ($seed)`,
    async ({ course, seed }) => {
      const crashed = await crash(course, seed);
      const count = await expectNothingLost(crashed);
      if (course.hasBegun === hasOkOperation) expect(count).toBe(1);
    },
    240_000,
  );
});

test("Ctrl-C stops the run gracefully: it heals, checks, reports and exits with 130", async () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-interrupt-")));
  const args = [
    "run",
    "raft-kv",
    "--time-limit",
    "90",
    "--fault-interval",
    "1",
    "--seed",
    "1",
    "--json",
  ];
  const main = compiledEntry("harness/cli/main.js");
  const run = execa(process.execPath, [main, ...args], { cwd, reject: false, stdin: "ignore" });
  const history = join(cwd, "results", "latest", "history.jsonl");
  const isUnderFault = () =>
    existsSync(history) && readFileSync(history, "utf8").includes('"outcome":"installed"');
  expect(await waitUntil(isUnderFault, 60_000)).toBe(true);
  run.kill("SIGINT");
  const { exitCode, stdout, stderr } = await run;
  expect(stderr).toContain("Stopping: healing");
  const verdict = JSON.parse(stdout);
  expect(verdict.interrupted).toBe(true);
  expect(exitCode).toBe(130);
  for (const counts of Object.values(verdict.nemesis))
    expect(counts.healed).toBeGreaterThanOrEqual(counts.installed);
  expect(existsSync(join(cwd, "results", "latest", "report.html"))).toBe(true);
}, 120_000);
