import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { verdictMessage } from "../../../harness/cli/testing/retry-on-unknown.ts";
import {
  anomaliesIn,
  installDefaultVersion,
  runServerConfiguration,
} from "../testing/run-configuration.ts";
import { kafka } from "./system.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-kafka-"));
beforeAll(() => installDefaultVersion(kafka), 300_000);
afterAll(() => rmSync(out, { recursive: true }));

const run = (...flags) =>
  runServerConfiguration(["run", "kafka", "--on", "local", "--seed", "1", "--out", out, ...flags]);

test.each(kafka.workloads)("%s is valid under the default faults", async (workload) => {
  const verdict = await run("-w", workload);
  expect(verdict.valid, verdictMessage(verdict)).toBe(true);
});

test("an isolated leader loses writes with acks=1", async () => {
  const verdict = await run("--set", "acks=1", "--faults", "partition:target=leader");
  expect(anomaliesIn(verdict)).toContain("lost-write");
});
