import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withFinds } from "../core/suites/job-result.ts";
import { folderWith } from "../run/template/testing/project.ts";
import { parseConfig } from "../system/config.ts";
import { huntResultOf, huntViolation } from "./hunt-job.ts";
import { RecordedFinds } from "./recorded-finds.ts";
import { SuiteFolder } from "./suite-folder.ts";
import { passing, violating } from "./testing/scripted.ts";
import { runScriptedSuite } from "./testing/scripted-suite-run.ts";

const HUNT = { system: "raft-kv", driver: "docker", budget: 60 };
const configOf = (...hunts) => ({ suites: { nightly: { budget: 600, hunts } } });

test("systems take turns whatever their outcome, and a hunt that failed runs again", async () => {
  const folder = new SuiteFolder(mkdtempSync(join(tmpdir(), "faultline-hunts-")), "nightly");
  const config = configOf(HUNT, { ...HUNT, system: ["etcd", "nats", "redis"] });
  const hunted = [];
  for (const night of [1, 2, 3, 4]) {
    const { jobs } = await runScriptedSuite(folder, config, night, (job) => {
      if (job.args[1] === "etcd") return passing(job, { outcome: "unknown" });
      return job.args[1] === "nats" && night === 2 ? violating(job, "lost") : passing(job);
    });
    hunted.push(jobs.map(({ args }) => args.slice(0, 2).join(" ")).sort());
  }
  expect(hunted).toEqual([
    ["hunt etcd", "hunt raft-kv"],
    ["hunt nats", "hunt raft-kv"],
    ["hunt nats", "hunt raft-kv", "hunt redis"],
    ["hunt etcd", "hunt raft-kv"],
  ]);
});

test.each([
  [[], "axes"],
  [[{ ...HUNT, driver: "cloud" }], "hunts.0.driver"],
  [[{ ...HUNT, options: { seed: 1 } }], "hunts.0.options"],
])("rejects the hunts %j", (hunts, path) => {
  expect(() => parseConfig(configOf(...hunts), "file")).toThrow(`suites.nightly.${path}`);
});

const FIND = {
  reason: "",
  folder: "root/run",
  reproduce: "",
  seed: 4,
  fingerprint: "set/lost",
  group: "set/lost",
  repeats: null,
  shrunk: null,
};

test.each([
  { valid: true, exitCode: 0, outcome: "passed" },
  { valid: "unknown", exitCode: 2, outcome: "unknown" },
  { valid: true, exitCode: 130, isLate: true, outcome: "infrastructure" },
  { valid: false, exitCode: 1, isLate: true, finds: [FIND], outcome: "violation" },
])(
  "a hunt that exits with $exitCode counts as $outcome",
  ({ finds = [], outcome, valid, ...exit }) => {
    const ops = { invoked: 9, ok: 8, info: 1 };
    const hunt = {
      valid,
      finds,
      ops,
      reason: "",
      seeds: 2,
      doubts: [],
      reached: { faults: 3 },
      page: "root/index.html",
    };
    const result = huntResultOf(
      { ...exit, stdout: JSON.stringify(hunt) },
      { outcome: "infrastructure" },
      "root",
    );
    expect(result).toMatchObject({ outcome, ops, runs: 2, page: "index.html" });
  },
);

const newFolder = () => new SuiteFolder(folderWith({}), "nightly");

test("a quarantined violation hides no other", async () => {
  const script = (job) => withFinds(violating(job, "lost"), [violating(job, "stale")]);
  const night = (records) => {
    const quarantine = records.map(({ fingerprint }) => ({
      fingerprint,
      owner: "",
      link: "",
      until: "2027-01-01",
    }));
    return runScriptedSuite(newFolder(), configOf(HUNT), 1, script, quarantine);
  };
  const { jobs, suiteRun } = await night([]);
  expect(jobs[0].args).toContain("--keep-going");
  expect(suiteRun.records.map((it) => it.anomaly)).toEqual(["lost", "stale"]);
  expect((await night(suiteRun.records.slice(0, 1))).suiteRun.objections).toMatchObject([
    { exitCode: 1, message: expect.stringContaining("stale") },
  ]);
  expect((await night(suiteRun.records)).code).toBe(0);
});

test("a hunt's estimate includes shrinking, which need not fit into the budget", async () => {
  const config = configOf({ ...HUNT, options: { shrinkBudget: 900 } });
  const { suiteRun } = await runScriptedSuite(newFolder(), config, 1, passing);
  expect(suiteRun.cells).toMatchObject([
    { task: { estimateMs: 974_000 }, line: { outcome: "passed" } },
  ]);
});

test.each([
  ["✗ watch/missed-event: writes  seed 4, after 9 s", "violation"],
  ["? availability/no-recovery  seed 4, after 9 s", "infrastructure"],
  ["✗ src/main.ts does not compile", "infrastructure"],
])("a hunt that dies after '%s' counts as %s", (stderr, outcome) => {
  expect(huntResultOf({ stdout: "", stderr }, { outcome: "infrastructure" }, ".").outcome).toBe(
    outcome,
  );
});

test("violations on disk count, unless they are older than the suite run", () => {
  const shared = { seed: 1, workload: "set", reproduce: "" };
  const run = (startedAt, ...anomalies) => ({
    [`kv/${startedAt}/plan.json`]: JSON.stringify({
      ...shared,
      startedAt,
      system: "kv",
      driver: "local",
      bugs: [],
      faults: [],
      settings: {},
    }),
    [`kv/${startedAt}/verdict.json`]: JSON.stringify({
      ...{
        ...shared,
        valid: false,
        reason: "",
        durationMs: 1,
        nemesis: {},
        incidents: [],
        problems: [],
      },
      ops: { total: { invoked: 1, ok: 1, fail: 0, info: 0 } },
      checkers: {
        set: {
          valid: false,
          findings: anomalies.map((anomaly) => ({ anomaly, message: "", ops: [] })),
        },
      },
    }),
  });
  const { "kv/2029/plan.json": plan } = run("2029");
  const root = folderWith({
    ...run("2026", "old"),
    ...run("2028", "lost", "stale"),
    "kv/2029/plan.json": plan,
    "kv/2029/history.jsonl": "{}",
  });
  const recorded = new RecordedFinds(root, [root], { args: ["hunt"], suiteStartedAt: "2027" });
  expect(recorded.read()).toEqual([join(root, "kv/2029")]);
  expect(recorded.finds.map((it) => it.violation.shape)).toEqual(["set/lost", "set/stale"]);
});

test("a quarantine still matches a failure whose name became more exact, and excuses no doubt", async () => {
  const night = (name, quarantine, more) => {
    const violation = huntViolation("invariants/rule * holds", `invariants/${name}`);
    const script = (job) => ({ ...violating(job, "any"), violation, ...more });
    return runScriptedSuite(newFolder(), configOf(HUNT), 1, script, quarantine);
  };
  const [{ fingerprint }] = (await night("rule * holds", [])).suiteRun.records;
  const quarantine = [{ fingerprint, owner: "", link: "", until: "2027-01-01" }];
  expect((await night("rule 1 holds", quarantine)).code).toBe(0);
  expect((await night("rule 1 holds", quarantine, { doubt: "no recovery" })).code).toBe(2);
});
