import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseConfig } from "../system/config.ts";
import { huntResultOf } from "./hunt-job.ts";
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
  [[{ ...HUNT, driver: "sim" }], "hunts.0.driver"],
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
