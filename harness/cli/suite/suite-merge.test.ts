import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { appendToResultsLog, readResultsLog } from "../../core/suites/results-log.ts";
import { storesOf } from "../../suite/run-job.ts";
import { runSuiteTasks } from "../../suite/run-tasks.ts";
import { passing, scriptedClock } from "../../suite/testing/scripted.ts";
import { prepareSuiteRun } from "./prepare-suite-run.ts";
import { parseSuiteFlags } from "./suite-flags.ts";
import { mergeSuites } from "./suite-merge.ts";

const CONFIG = `
import { defineConfig } from "faultline";
export default defineConfig({
  suites: { small: { budget: 999, axes: {
    system: ["raft-kv"], workload: ["register"], nemesis: ["none", "kill", "pause"], driver: ["sim", "local"],
  } } },
});
`;

async function runShard(config: string, out: string, shard: string): Promise<void> {
  const flags = { name: "small", config, out, json: true, shard, runName: "2026-11-20" };
  const { folder, plan } = await prepareSuiteRun(parseSuiteFlags(flags), new Date());
  folder.writePlan(plan);
  const { clock, runJobProcess } = scriptedClock((job) => passing(job));
  await runSuiteTasks({
    suite: "small",
    runName: plan.runName,
    tasks: plan.tasks,
    finished: [],
    budgetMs: 999_000,
    jobs: 1,
    remeasure: 0,
    commit: null,
    runJob: runJobProcess,
    clock,
    timestamp: () => "2026-11-20T03:00:00Z",
    interrupt: new AbortController().signal,
    onStart: () => {},
    onLine: (line) => appendToResultsLog(folder.log, line),
  });
  folder.conclude(plan.runName, plan.shard, []);
}

test("merging two shards gives each job once, and a missing shard fails the suite run", async () => {
  const top = mkdtempSync(join(tmpdir(), "faultline-merge-"));
  const config = join(top, "faultline.config.ts");
  writeFileSync(config, CONFIG);
  const [first, second] = [join(top, "shard1"), join(top, "shard2")];
  await runShard(config, first, "1/2");
  await runShard(config, second, "2/2");
  const printed: string[] = [];
  const write = vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    printed.push(String(text));
    return true;
  });
  const merge = (...from: readonly string[]) =>
    mergeSuites(
      parseSuiteFlags({ name: "small", config, out: join(top, "all"), json: true }),
      from,
    );
  const codes = [await merge(first), await merge(second, first), await merge(second)];
  write.mockRestore();
  expect(codes).toEqual([255, 0, 0]);
  const [part, whole] = printed.map((text) => JSON.parse(text));
  expect(part.objections[0].message).toContain("shard 2/2 is missing");
  expect(part.counts).toMatchObject({ passed: 3, notRun: 0 });
  expect(whole.counts).toMatchObject({ passed: 6, notRun: 0 });
  const resultsLog = join(top, "all", "small", "ledger.jsonl");
  expect(readFileSync(resultsLog, "utf8").trim().split("\n")).toHaveLength(6);
  // Concatenated logs form a valid results log, even with duplicate lines.
  const files = [first, second, first].map((out) =>
    readFileSync(join(out, "small", "ledger.jsonl")),
  );
  writeFileSync(resultsLog, Buffer.concat(files));
  expect(readResultsLog(resultsLog)).toHaveLength(6);
});

test("merges the partial output of failed shards and reports what is missing", async () => {
  const top = mkdtempSync(join(tmpdir(), "faultline-merge-"));
  const config = join(top, "faultline.config.ts");
  writeFileSync(config, CONFIG);
  const shards = [1, 2, 3, 4].map((index) => join(top, `shard${index}`));
  for (const [at, out] of shards.entries()) await runShard(config, out, `${at + 1}/4`);
  const [whole, noResultsLog, noSuiteRuns, half] = shards;
  rmSync(join(noResultsLog, "small", "ledger.jsonl"));
  rmSync(join(noSuiteRuns, "small", "nights"), { recursive: true });
  const resultsLog = join(half, "small", "ledger.jsonl");
  writeFileSync(resultsLog, readFileSync(resultsLog, "utf8").slice(0, -40));
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const reported = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const merge = (...from) =>
    mergeSuites(
      parseSuiteFlags({ name: "small", config, out: join(top, "all"), json: true }),
      from,
    );
  const lost = join(top, "lost");
  const code = await merge(whole, lost, noResultsLog, noSuiteRuns, half);
  const suiteRun = JSON.parse(printed.mock.calls.map(([text]) => text).join(""));
  const said = reported.mock.calls.map(([text]) => text).join("");
  printed.mockRestore();
  reported.mockRestore();
  expect(code).toBe(255);
  expect(said).toBe(`${lost} has no results for small: that shard failed before it started\n`);
  expect(suiteRun.objections.map(({ message }) => message).join()).toContain(
    "shard 3/4 is missing",
  );
  expect(suiteRun.counts.passed).toBeGreaterThan(0);
  expect(suiteRun.counts.notRun).toBeGreaterThan(0);
  await expect(merge(lost)).rejects.toThrow("No run of small");
});

test("takes each hunt's store from the shard that ran the hunt", async () => {
  const top = mkdtempSync(join(tmpdir(), "faultline-merge-"));
  const config = join(top, "faultline.config.ts");
  const systems = ["raft-kv", "quorum-kv"];
  const hunts = systems.map((system) => ({ system, driver: "local", budget: 9 }));
  writeFileSync(
    config,
    `export default ${JSON.stringify({ suites: { small: { budget: 99, hunts } } })}`,
  );
  const storesIn = (out: string) =>
    systems.map((it) => storesOf(join(out, "small"), `${it}/hunt/local`));
  const shards = [join(top, "shard1"), join(top, "shard2")];
  for (const [at, out] of shards.entries()) {
    await runShard(config, out, `${at + 1}/2`);
    for (const folder of storesIn(out)) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "store-0.json"), out);
    }
  }
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await mergeSuites(parseSuiteFlags({ name: "small", config, out: top }), shards);
  printed.mockRestore();
  expect(storesIn(top).map((it) => readFileSync(join(it, "store-0.json"), "utf8"))).toEqual(shards);
});
