import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { run } from "../../../api/index.ts";
import { redisContract } from "./redis.contract.ts";

redisContract("redis");

const out = mkdtempSync(join(tmpdir(), "faultline-redis-"));
afterAll(() => rmSync(out, { recursive: true }));

const OPTIONS = {
  system: "redis",
  on: "sim",
  out,
  seed: 1,
  rate: 30,
  timeLimit: 4,
  faultInterval: 1,
};

test.each([
  ["kill", {}, "appendonly no"],
  ["power-loss", { appendonly: "yes" }, "appendfsync everysec"],
])("writes that %s loses with %j are blamed on %s", async (faults, settings, setting) => {
  const { reason, valid } = await run({ ...OPTIONS, faults, settings });
  expect(valid).toBe(false);
  expect(reason).toContain(`because it runs with ${setting}`);
});

test("a server that syncs each write loses none", async () => {
  const settings = { appendonly: "yes", appendfsync: "always" };
  expect((await run({ ...OPTIONS, faults: "power-loss", settings })).valid).toBe(true);
});

test("more than one node is refused", async () => {
  await expect(run({ ...OPTIONS, nodeCount: 3 })).rejects.toThrow("redis has 3 nodes");
});
