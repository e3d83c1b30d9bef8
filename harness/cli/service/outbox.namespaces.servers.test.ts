import {
  chmodSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { installPacked } from "../testing/install-packed.ts";
import { verdictMessage } from "../testing/retry-on-unknown.ts";
import { FIXED_WORKER, OUTBOX_FILES, OUTBOX_RUNS, stalling } from "./testing/outbox-tutorial.ts";

const project = realpathSync(mkdtempSync(join(tmpdir(), "faultline-outbox-")));
const [findBug, checkFix] = OUTBOX_RUNS;

beforeAll(async () => {
  // PostgreSQL does not run as root, and must reach its data folder.
  chmodSync(project, 0o755);
  await installPacked(project);
  symlinkSync(join(packageRoot(), "node_modules/pg"), join(project, "node_modules/pg"));
  for (const [name, text] of Object.entries(OUTBOX_FILES)) writeFileSync(join(project, name), text);
});
afterAll(() => rm(project, { recursive: true }), 300_000);

async function runWith(worker, args, stallMs) {
  await rm(join(project, "stalled"), { recursive: true, force: true });
  writeFileSync(join(project, "worker.mjs"), stalling(worker, "stalled", stallMs));
  const options = { cwd: project, reject: false, stdin: "ignore", all: true };
  const { all } = await execa(
    "node_modules/.bin/faultline",
    [...args, "--time-limit", "12", "--seed", "1"],
    options,
  );
  return {
    all,
    verdict: JSON.parse(readFileSync(join(project, "results/latest/verdict.json"), "utf8")),
  };
}

test("docs/test-an-application.md needs at most 25 lines of Faultline code", () => {
  expect(OUTBOX_FILES["faultline.config.ts"].trimEnd().split("\n").length).toBeLessThanOrEqual(25);
});

test("a kill of the worker causes a double charge", async () => {
  const { all, verdict } = await runWith(OUTBOX_FILES["worker.mjs"], findBug);
  expect(verdict.valid, `${verdictMessage(verdict)}\n${all}`).toBe(false);
  expect(verdict.reason).toMatch(/Task \d+ had its effect \d times/);
  expect(verdict.checkers.tasks.findings.map((it) => it.anomaly)).not.toContain("lost-task");
});

test("the fixed worker is valid, even when the database is partitioned", async () => {
  // On a busy machine, a partition each second leaves no time for a write.
  const slower = checkFix.with(checkFix.indexOf("--fault-interval") + 1, "3");
  const { all, verdict } = await runWith(FIXED_WORKER, slower, 5_000);
  expect(verdict.valid, `${verdictMessage(verdict)}\n${all}`).toBe(true);
  expect(verdict.nemesis.kill.installed).toBeGreaterThan(0);
  expect(verdict.nemesis.partition.installed).toBeGreaterThan(0);
});
