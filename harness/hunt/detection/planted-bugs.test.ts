import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { passingRun } from "../../report/testing/fixtures.ts";
import { PLAN } from "../../report/testing/run-fixture.ts";
import { openRunFolder } from "../../run/folder/run-folder.ts";
import { builtInCase } from "../../run/testing/built-in.ts";
import { plantedBugDetection } from "./planted-bugs.ts";
import { appendTrial, conditionsOf, type Trial, trialsFileIn } from "./trials.ts";

test("neighboring runs with the same faults show which planted bugs were caught or never tried", () => {
  const results = mkdtempSync(join(tmpdir(), "faultline-bugs-"));
  const { verdict } = passingRun();
  const add = (name: string, bug: string, valid: boolean, faults = PLAN.faults): void => {
    const folder = join(results, "raft-kv-register", name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "plan.json"), JSON.stringify({ ...PLAN, bugs: [bug], faults }));
    writeFileSync(join(folder, "verdict.json"), JSON.stringify({ ...verdict, valid }));
  };
  add("1", "stale-read", false);
  add("2", "stale-read", true);
  add("3", "stale-read", false, ["clock"]);
  const folder = openRunFolder(join(results, "raft-kv-register", "4"));
  const bugs = plantedBugDetection(folder, builtInCase(PLAN));
  rmSync(results, { recursive: true });
  expect(bugs).toContainEqual({
    name: "stale-read",
    runs: 2,
    caught: 1,
    medianMs: null,
    setup: "",
  });
  expect(bugs).toContainEqual({
    name: "ack-before-commit",
    runs: 0,
    caught: 0,
    medianMs: null,
    setup: "",
  });
  expect(plantedBugDetection(folder, builtInCase({ ...PLAN, isOneOfMany: true }))).toEqual([]);
});

test("the newest comparable --every-bug measurement takes precedence over neighboring runs", () => {
  const results = mkdtempSync(join(tmpdir(), "faultline-bugs-"));
  const conditions = conditionsOf({
    ...PLAN,
    workload: "queue",
    settings: { "lease-reads": "true" },
  });
  const trial = (series: string, outcome: Trial["outcome"], more: Partial<Trial> = {}) =>
    appendTrial(trialsFileIn(results), {
      schema: 1,
      series,
      system: "raft-kv",
      bug: "stale-read",
      seed: 1,
      conditions,
      outcome,
      reason: "",
      fingerprint: null,
      foundAfterMs: 4_000,
      finishedAt: "",
      version: "0.1.0",
      ...more,
    });
  trial("2026-11-01", "missed");
  trial("2026-11-02", "found");
  trial("2026-11-02", "found", { foundAfterMs: 6_000 });
  trial("2026-11-02", "unknown");
  trial("2026-11-03", "missed", { conditions: { ...conditions, nodeCount: 3 } });
  const folder = openRunFolder(join(results, "raft-kv-register", "4"));
  const bugs = plantedBugDetection(folder, builtInCase(PLAN));
  rmSync(results, { recursive: true });
  expect(bugs).toContainEqual({
    name: "stale-read",
    runs: 3,
    caught: 2,
    medianMs: 4_000,
    setup: "-w queue --set lease-reads=true",
  });
});
