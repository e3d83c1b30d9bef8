import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { run } from "../../../harness/api/index.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-memcached-"));
afterAll(() => rmSync(out, { recursive: true }));

const USUAL = {
  system: "memcached",
  on: "sim",
  seed: 1,
  rate: 50,
  timeLimit: 6,
  faultInterval: 2,
  out,
};

test.each([
  ["register", 2],
  ["ranges", 1],
  ["set", 1],
])("%s is valid on %i nodes with the default faults", async (workload, nodeCount) => {
  const { reason, valid } = await run({ ...USUAL, workload, nodeCount });
  expect(valid, reason).toBe(true);
});

test("a restart loses writes", async () => {
  const { verdict } = await run({ ...USUAL, workload: "set", faults: "kill" });
  expect(verdict.violations.join()).toContain("lost-write");
});
