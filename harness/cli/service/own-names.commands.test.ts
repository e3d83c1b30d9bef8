import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ownProject } from "./testing/own-project.ts";

const CONFIG = `
  import { defineConfig, defineSystem, defineWorkload } from "faultline";
  class Client { async ping() { return 0; } async count() { return 1; } }
  const finalCheck = { request: "count", check: (count) => count === 2 };
  const workloads = [defineWorkload({ name: "jobs", requests: { ping: () => null }, finalCheck })];
  const system = defineSystem({ name: "work-queue", command: ["node", "server.mjs"], port: 3000, client: Client, workloads,
    env: ({ port }) => ({ PORT: String(port) }) });
  export default defineConfig({ systems: [system] });`;
const SERVER = `(await import("node:http")).createServer((_, it) => it.end()).listen(process.env.PORT);`;

test("a user's system and workload hide newer built-in ones with the same names", async () => {
  const files = new Map(Object.entries({ "faultline.config.ts": CONFIG, "server.mjs": SERVER }));
  const { cwd, faultline, remove } = ownProject(files);
  onTestFinished(remove);
  const flags = "--on sim --faults none --time-limit 1 --node-count 1 --json".split(" ");
  const run = await faultline("run", "work-queue", ...flags);
  expect(run.exitCode, run.stderr).toBe(1);
  const plan = JSON.parse(readFileSync(join(cwd, "results/latest/plan.json"), "utf8"));
  expect(plan).toMatchObject({ service: { config: expect.any(String) }, workload: "jobs" });
  const check = await faultline("check", "results/latest", "--json");
  expect(JSON.parse(check.stdout).reason).toBe(JSON.parse(run.stdout).reason);
});
