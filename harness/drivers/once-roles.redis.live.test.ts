import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, expect, test } from "vitest";
import { defineSystem, defineWorkload, hunt, run } from "../api/index.ts";
import { redis } from "../api/servers.ts";
import { packageRoot } from "../node/compiled-entry.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-once-test-"));
afterAll(() => rmSync(out, { recursive: true }));

const PROGRAM = join(packageRoot(), "harness/drivers/fixtures/once-store.mjs");
const node = (task) => ["node", PROGRAM, task];
const env = ({ port, roles: { cache } }) => ({
  PORT: `${port}`,
  REDIS_URL: `redis://${cache[0].host}:${cache[0].port}`,
});

class Client {
  constructor({ url }) {
    this.url = url;
  }
  ping() {
    return this.steps();
  }
  async steps() {
    return (await fetch(this.url)).text();
  }
}

/** The hook of the server, `migrate` and `seed` must each have run exactly once, in that order, before `api` starts. */
function systemWith(migrate, expected = "hook,migrate,seed") {
  const setup = async ({ nodes: [{ host, port }] }) => {
    const client = new Redis(port, host);
    await client.rpush("steps", "hook").finally(() => client.disconnect());
  };
  const finalCheck = { request: "steps", check: (steps) => steps === expected };
  return defineSystem({
    name: "store",
    roles: {
      api: { command: node("api"), dependsOn: ["seed"], env, client: Client },
      seed: { command: node("seed"), once: true, dependsOn: ["migrate"], env },
      migrate: { once: true, dependsOn: ["cache"], env, ...migrate },
      cache: redis.role({ count: 1, failover: "no", appendonly: "yes", setup }),
    },
    workloads: [defineWorkload({ name: "steps", requests: { ping: {} }, finalCheck })],
  });
}

const runOn = (on, system) =>
  run({ system, on, out, seed: 1, timeLimit: 1, faults: "none", rate: 10 });

test.each(["sim", "local"])("on %s, the roles run in order, and are no nodes", async (on) => {
  const { folder, reason, valid } = await runOn(on, systemWith({ command: node("migrate") }));
  expect(valid, reason).toBe(true);
  expect(JSON.parse(readFileSync(join(folder, "plan.json"), "utf8")).nodes).toEqual([
    "cache1",
    "api1",
  ]);
});

test.each(["sim", "local"])("on %s, a failure or a timeout ends the run", async (on) => {
  await expect(runOn(on, systemWith({ command: node("fails") }))).rejects.toThrow(
    /migrate, which runs once, exited with status 1.*the table exists/s,
  );
  await expect(runOn(on, systemWith({ command: node("hangs"), readyTimeout: 1 }))).rejects.toThrow(
    "did not finish within 1 s",
  );
});

test("a Node.js program that the simulator refuses runs outside it", async () => {
  const system = systemWith({ command: node("spawns") }, "hook,spawns,seed");
  expect((await runOn("sim", system)).valid).toBe(true);
});

test.each(["dbfilename own.rdb", "appendonly yes\nappenddirname own"])(
  "what a program outside the simulator wrote reaches a server with %j",
  async (conf) => {
    const system = systemWith({ command: node("spawns") }, "spawns,seed");
    const cache = redis.role({ files: { "redis.conf": conf } });
    const roles = { ...system.definition.roles, cache };
    expect((await runOn("sim", system.with({ roles }))).valid).toBe(true);
  },
);

test("a program that connects to an outside host is refused, not run outside the simulator", async () => {
  const outside = { command: node("migrate"), env: { REDIS_URL: "redis://production.invalid" } };
  await expect(runOn("sim", systemWith(outside))).rejects.toMatchObject({
    name: "UsageError",
    message: expect.stringContaining("production.invalid"),
  });
});

test("another program runs once for all workers of a hunt, and each seed starts from a copy", async () => {
  const runs = join(out, "runs");
  const script = `echo ran >> ${runs}; redis-cli -u "$REDIS_URL" rpush steps migrate`;
  const config = join(out, "faultline.config.mjs");
  writeFileSync(
    config,
    `import { defineSystem, defineWorkload } from "${packageRoot()}/dist/harness/api/index.js";
    import { redis } from "${packageRoot()}/dist/harness/api/servers.js";
    const env = ${env};
    const client = ${Client};
    const finalCheck = { request: "steps", check: (steps) => steps === "migrate" };
    export default { systems: [defineSystem({
      name: "store",
      roles: {
        cache: redis.role({ appendonly: "yes", appendfsync: "always" }),
        migrate: { command: ["sh", "-c", ${JSON.stringify(script)}], once: true, dependsOn: ["cache"], env },
        api: { command: ${JSON.stringify(node("api"))}, dependsOn: ["migrate"], env, client },
      },
      workloads: [defineWorkload({ name: "steps", requests: { ping: {} }, finalCheck })],
    })] };`,
  );
  const options = { config, out, seed: 1, seeds: 4, jobs: 2, runTime: 1, faults: "kill" };
  expect(await hunt({ system: "store", ...options })).toMatchObject({ valid: true, seeds: 4 });
  expect(readFileSync(runs, "utf8")).toBe("ran\n");
});

test("the simulator refuses more than one node of a server", async () => {
  const { roles } = systemWith({ command: node("migrate") }).definition;
  const system = defineSystem({
    ...systemWith({ command: node("migrate") }).definition,
    roles: { ...roles, cache: redis.role({ count: 3 }) },
  });
  await expect(runOn("sim", system)).rejects.toThrow("The role cache has 3 nodes");
});
