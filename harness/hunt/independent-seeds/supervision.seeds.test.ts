import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineSystem, defineWorkload, httpClient, hunt } from "../../api/index.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { writeProject } from "../../simulator/nodejs/testing/run-programs.ts";
import { scheduleOf } from "../replay/schedule-of.ts";
import { simulate } from "../simulate.ts";
import { BASE_PLAN } from "../testing/base-plan.ts";

const SLOW = { timeout: 120_000 };

const folder = writeProject({
  "db.cjs": `require("node:net").createServer((socket) => socket.on("error", () => {})).listen(3000);`,
  // Needs its database to start, its disk for /put, and DRAIN_S to stop. Responds with whether its last stop was clean.
  "api.cjs": `
    const fs = require("node:fs");
    const wasClean = !fs.existsSync("draining");
    process.on("SIGTERM", () => {
      fs.writeFileSync("draining", "");
      setTimeout(() => process.exit(fs.rmSync("draining")), 1000 * process.env.DRAIN_S);
    });
    const db = require("node:net").connect(3000, "db1", () => {
      db.destroy();
      require("node:http").createServer(({ url }, response) => {
        if (url === "/put") fs.appendFileSync("journal", "put");
        response.end(String(wasClean));
      }).listen(3000);
    });`,
});
afterAll(() => rmSync(folder, { recursive: true }));

const client = httpClient({ put: () => ({ path: "/put" }), clean: () => ({ path: "/clean" }) });
const workload = defineWorkload({
  name: "puts",
  requests: { put: () => null },
  finalCheck: { request: "clean", check: (wasClean) => wasClean },
});

function app(options, drainSeconds = 0) {
  const role = (file) => ({ command: ["node", join(folder, file)], port: 3_000 });
  const env = { DRAIN_S: String(drainSeconds) };
  const api = { ...role("api.cjs"), dependsOn: ["db"], client, env, ...options };
  return defineSystem({ name: "app", roles: { db: role("db.cjs"), api } });
}

const NEW_PLAN = { gracePeriodMs: 10_000 };
const PLAN = {
  ...BASE_PLAN,
  system: "app",
  workload: "puts",
  settings: {},
  nodes: ["db1", "api1"],
  roles: { db: ["db1"], api: ["api1"] },
  concurrency: 1,
  rate: 20,
  timeLimitMs: 4_000,
  recoveryMs: 1_000,
  livenessMs: 0,
  isOneOfMany: true,
};

function run(system, faults, changes) {
  const schedule = { operations: [], faults, generatesOperations: true };
  const plan = { ...PLAN, faults: faults.map(({ fault }) => fault), schedule, ...changes };
  return simulate(plan, { subject: { system, workload } });
}

const TERMINATE = { fault: "terminate", startAtMs: 500, stopAtMs: 600, value: { nodes: ["api1"] } };

test.each([
  [8, {}, NEW_PLAN, true],
  [12, {}, NEW_PLAN, false],
  [100, { gracePeriod: 120 }, NEW_PLAN, true],
  [2, { gracePeriod: 1 }, NEW_PLAN, false],
  [2, {}, {}, true],
  [4, {}, {}, false],
])(
  "a drain of %d s with the role %j and the plan %j is clean: %s",
  SLOW,
  async (seconds, role, plan, valid) => {
    const { history, verdict } = await run(app(role, seconds), [TERMINATE], plan);
    expect(verdict.valid, verdict.reason).toBe(valid);
    expect(faultRecords(history)[0].record.evidence.api1.graceSufficed).toBe(valid);
    expect(scheduleOf(history, PLAN).faults[0].startAtMs).toBe(TERMINATE.startAtMs);
  },
);

test("a system is probed after a shutdown that outlasts the clients", SLOW, async () => {
  const { history } = await run(app({}, 8), [TERMINATE], NEW_PLAN);
  expect(history.ops.findLast(({ f }) => f === "put").time).toBeGreaterThan(8e9);
});

test("a hunt records the grace period, and its story says that it ran out", SLOW, async () => {
  const options = { workload, faults: "terminate:target=api", seeds: 3, out: join(folder, "out") };
  const { finds, summary } = await hunt({ system: app({}, 12), ...options });
  expect(summary).toContain("grace period of 10 s ran out");
  expect(JSON.parse(readFileSync(join(finds[0].folder, "plan.json"), "utf8"))).toMatchObject(
    NEW_PLAN,
  );
});

const DISK_FULL = {
  fault: "disk-full",
  startAtMs: 200,
  stopAtMs: 2_000,
  value: { disturbances: { api1: { kind: "disk-full" } } },
};

test.each([true, false])(
  "a node that a full disk crashed starts once its database is back (restartOnExit: %s)",
  SLOW,
  async (restartOnExit) => {
    const kill = { fault: "kill", startAtMs: 100, stopAtMs: 2_500, value: { nodes: ["db1"] } };
    const { verdict } = await run(app({ restartOnExit }), [kill, DISK_FULL], NEW_PLAN);
    expect(verdict.checkers.nodes.details.explained).toHaveLength(1);
    expect(verdict.valid, verdict.reason).toBe(true);
  },
);

test("a supervised node restarts while its disk is full, except in an old plan", SLOW, async () => {
  const exits = async (plan) => {
    const { verdict } = await run(app({ restartOnExit: true }), [DISK_FULL], plan);
    expect(verdict.valid, verdict.reason).toBe(true);
    return verdict.checkers.nodes.details.explained.length;
  };
  expect(await exits(NEW_PLAN)).toBeGreaterThan(2);
  expect(await exits({})).toBe(1);
});
