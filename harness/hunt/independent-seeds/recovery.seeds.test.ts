import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineSystem, defineWorkload, httpClient, hunt } from "../../api/index.ts";
import { writeProject } from "../../simulator/nodejs/testing/run-programs.ts";
import { simulate } from "../simulate.ts";
import { BASE_PLAN } from "../testing/base-plan.ts";
import { lengthOf, outageOf } from "./outages.ts";

const SLOW = { timeout: 300_000 };

const folder = writeProject({
  // Refuses to start until the lock of its first start is LOCK_S old.
  "locked.cjs": `
    const fs = require("node:fs");
    const file = process.env.HOME + "/lock";
    if (!fs.existsSync(file)) fs.writeFileSync(file, String(Date.now()));
    else if (Date.now() - fs.readFileSync(file, "utf8") < 1000 * process.env.LOCK_S) throw new RangeError("locked");
    require("node:http").createServer((_, response) => response.end()).listen(3000);`,
  // Serves one request in each minute after a restart.
  "limited.cjs": `
    let left = 0;
    setInterval(() => (left = 1), 60_000);
    const fs = require("node:fs");
    if (!fs.existsSync("started")) left = Infinity;
    fs.writeFileSync("started", "");
    require("node:http").createServer((_, response) => response.writeHead(left-- > 0 ? 200 : 429).end()).listen(3000);`,
  "db.cjs": `require("node:net").createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(3000);`,
  // After GIVE_UP_S without its database, it waits BACK_OFF_S before it connects again. The routes in NEEDS_DB then fail.
  "api.cjs": `
    const { BACK_OFF_S, GIVE_UP_S, NEEDS_DB, NODE, ONLY, POLL_MS } = process.env;
    let [isUp, lostAt, count, sold] = [false, null, 0, 0];
    (function connect() {
      require("node:net").connect(3000, "db1", () => ([isUp, lostAt] = [true, null])).on("error", () => {}).on("close", () => {
        [isUp, lostAt] = [false, lostAt ?? Date.now()];
        const isTired = Date.now() - lostAt >= 1000 * GIVE_UP_S && (ONLY ?? NODE) === NODE;
        setTimeout(connect, isTired ? 1000 * BACK_OFF_S : 500);
      });
    })();
    if (POLL_MS) setInterval(() => {}, POLL_MS);
    require("node:http").createServer(({ url }, response) => {
      if (url === "/put" && ++sold > process.env.STOCK) return response.writeHead(500).end("sold out");
      const isBroken = process.env.BROKEN === url || ++count > process.env.LAST || (!isUp && NEEDS_DB.includes(url));
      response.writeHead(isBroken ? Number(process.env.STATUS ?? 500) : 200).end(isBroken ? "no database" : "0");
    }).listen(3000);`,
});
afterAll(() => rmSync(folder, { recursive: true }));

const NEVER = 1_000_000;
const role = (file, env = {}) => ({ command: ["node", join(folder, file)], port: 3_000, env });
const client = httpClient({ put: () => ({ path: "/put" }), total: () => ({ path: "/total" }) });
const workload = defineWorkload({
  name: "puts",
  requests: { put: (_, count) => count },
  finalCheck: { request: "total", check: () => true },
});
const texts = (env) => Object.fromEntries(Object.entries(env).map(([k, v]) => [k, String(v)]));

const locked = (LOCK_S, options = {}) =>
  defineSystem({
    name: "app",
    count: 1,
    ...role("locked.cjs", texts({ LOCK_S })),
    client,
    ...options,
  });

function app(env, options = {}) {
  const all = texts({ GIVE_UP_S: 0, BACK_OFF_S: NEVER, NEEDS_DB: "/put /total", ...env });
  const api = { ...role("api.cjs", all), count: 2, dependsOn: ["db"], client };
  return defineSystem({ name: "app", roles: { db: role("db.cjs"), api }, ...options });
}

const PLAN = {
  ...BASE_PLAN,
  system: "app",
  workload: "puts",
  settings: {},
  concurrency: 2,
  rate: 20,
  timeLimitMs: 2_000,
  recoveryMs: 1_000,
  livenessMs: 0,
  isOneOfMany: true,
};

/** Kills the first node once, while the workload runs. */
function afterKill(system, changes = {}, used = workload) {
  const roles = system.nodes.roles && { roles: { db: ["db1"], api: ["api1", "api2"] } };
  const nodes = roles ? ["db1", "api1", "api2"] : ["n1"];
  const kill = { fault: "kill", startAtMs: 500, stopAtMs: 700, value: { nodes: [nodes[0]] } };
  const schedule = { operations: [], faults: [kill], generatesOperations: true };
  const plan = { ...PLAN, ...roles, nodes, faults: ["kill"], schedule, ...changes };
  return simulate(plan, { subject: { system, workload: used } });
}

test.each([
  ["a node that cannot start", locked(NEVER), "no-restart", /n1 .* RangeError: locked/],
  ["a system that stops serving", app({}), "no-recovery", /'put' operation .* no database/],
  ["429 forever", app({ STATUS: 429, NEEDS_DB: "/put" }), "no-recovery", /'put' .* 429/],
  ["a rejected final request", app({ STATUS: 404, NEEDS_DB: "/total" }), "no-recovery", /'total'/],
  ["one of two nodes", app({ ONLY: "api2" }), "no-recovery", /'put' on api2/],
  ["a final request alone", app({ NEEDS_DB: "/total" }), "no-recovery", /'total'/],
  [
    "a back-off above the timeout",
    app({ BACK_OFF_S: 90 }, { recoveryTimeout: 60 }),
    "no-recovery",
    /60 s/,
  ],
])("never recovers: %s", SLOW, async (_, system, anomaly, reason) => {
  const { fingerprint, verdict } = await afterKill(system);
  expect(fingerprint).toBe(`availability/${anomaly}`);
  expect(verdict.reason).toMatch(reason);
});

test.each([
  ["a lock that expires", locked(1_200)],
  ["a lock that expires under a supervisor", locked(1_200, { restartOnExit: true })],
  ["a back-off of four hours", app({ BACK_OFF_S: 14_400 })],
  ["a back-off that only the final request shows", app({ BACK_OFF_S: 900, NEEDS_DB: "/total" })],
  ["a busy program that backs off", app({ BACK_OFF_S: 500, POLL_MS: 20 })],
])("recovers late: %s", SLOW, async (_, system) => {
  const { verdict, virtualMs } = await afterKill(system);
  expect(verdict.valid, verdict.reason).toBe(true);
  expect(virtualMs).toBeGreaterThan(500_000);
});

test("a system that stops serving without a fault never recovers", SLOW, async () => {
  const schedule = { operations: [], faults: [], generatesOperations: true };
  const { verdict } = await afterKill(app({ LAST: 3 }), { faults: [], schedule });
  expect(verdict.valid).toBe(false);
  expect(verdict.reason).toContain("without a fault");
});

test("a healthy run does not wait", SLOW, async () => {
  const { verdict, virtualMs } = await afterKill(app({ BACK_OFF_S: 0.3 }));
  expect(verdict.valid).toBe(true);
  expect(virtualMs).toBeLessThan(3_000);
});

test.each([
  ["the system needs an operator", locked(NEVER, { needsOperator: true }), {}],
  ["the system does not tolerate the fault", locked(NEVER), { faultsBeyondClaim: ["kill"] }],
  ["the request fails without faults too", app({ BACK_OFF_S: 0.3, BROKEN: "/total" }), {}],
])("stays unknown if %s", SLOW, async (_, system, changes) => {
  expect((await afterKill(system, changes)).verdict.valid).toBe("unknown");
});

test("a request that the system stops serving by design is no failure", SLOW, async () => {
  const { history, verdict } = await afterKill(app({ BACK_OFF_S: 0.3, STOCK: 2 }));
  expect(history.ops.some(({ f }) => f === "unrecovered")).toBe(true);
  expect(verdict.valid, verdict.reason).toBe(true);
});

const withoutFinalReads = defineWorkload({
  name: "puts",
  requests: { put: () => null, total: () => null },
  checkers: [{ name: "anything", check: async () => ({ valid: true }) }],
});

test("a system that rejects every request because of the data has recovered", SLOW, async () => {
  const { verdict, virtualMs } = await afterKill(app({ STATUS: 409 }), {}, withoutFinalReads);
  expect(verdict.valid, verdict.reason).toBe(true);
  expect(virtualMs).toBeLessThan(3_000);
});

test.each([
  ["also without faults is by design", { BACK_OFF_S: 0.3, LAST: 3 }, true],
  ["only after a fault is a failure", {}, false],
])("a refusal of every request %s", SLOW, async (_, env, valid) => {
  const { verdict } = await afterKill(app({ STATUS: 403, ...env }), {}, withoutFinalReads);
  expect(verdict.valid, verdict.reason).toBe(valid);
});

test("the probes do not use up a rate limit for each other", SLOW, async () => {
  const system = locked(0, { ...role("limited.cjs"), recoveryTimeout: 3_600 });
  const { verdict, virtualMs } = await afterKill(system, {}, withoutFinalReads);
  expect(verdict.valid, verdict.reason).toBe(true);
  expect(virtualMs).toBeGreaterThan(120_000);
});

test.each([
  [60, true],
  [NEVER, false],
])(
  "waits although nothing has succeeded yet: a back-off of %d s",
  SLOW,
  async (BACK_OFF_S, valid) => {
    const kill = { fault: "kill", startAtMs: 0, stopAtMs: 700, value: { nodes: ["db1"] } };
    const schedule = { operations: [], faults: [kill], generatesOperations: true };
    const { history, verdict } = await afterKill(
      app({ BACK_OFF_S }),
      { schedule },
      withoutFinalReads,
    );
    expect(history.ops.filter(({ time, type }) => type === "ok" && time < 2e9)).toEqual([]);
    expect(verdict.valid, verdict.reason).toBe(valid);
  },
);

const hunted = (system, options) =>
  hunt({ system, workload, faults: "kill:target=db", out: join(folder, "out"), ...options });

test("a long outage is found and shrunk, and its plan passes after the fix", SLOW, async () => {
  const broken = app({ GIVE_UP_S: 40 });
  const { finds, summary } = await hunted(broken, { seeds: 24 });
  expect(summary).toMatch(/needs an outage of about 4\d s .*toleratedOutage/);
  const plan = JSON.parse(readFileSync(join(finds[0].folder, "plan.json"), "utf8"));
  expect(plan.schedule.operations.length).toBeLessThan(3);
  expect(lengthOf(outageOf(plan))).toBeGreaterThan(39_000);
  const replayed = async (system) =>
    (await simulate(plan, { subject: { system, workload } })).verdict;
  expect((await replayed(broken)).valid).toBe(false);
  expect((await replayed(app({ GIVE_UP_S: 40, BACK_OFF_S: 300 }))).valid).toBe(true);
  const limited = app({ GIVE_UP_S: 40 }, { toleratedOutage: 30 });
  const again = await hunted(limited, { seed: finds[0].seed, seeds: 1 });
  expect(again.valid, again.summary).toBe(true);
});

test("an outage ends early if the programs are busy", SLOW, async () => {
  const longOutage = { fault: "kill", durationMs: 3_600_000, maxEvents: 3_000 };
  const aimedFaults = [{ fault: "kill", target: "db" }];
  const plan = { schedule: null, longOutage, aimedFaults, timeLimitMs: 1_000 };
  const idle = await afterKill(app({ BACK_OFF_S: 60 }), plan);
  const busy = await afterKill(app({ BACK_OFF_S: 60, POLL_MS: 20 }), plan);
  expect([idle.verdict.valid, busy.verdict.valid]).toEqual([true, true]);
  expect(idle.virtualMs).toBeGreaterThan(3_600_000);
  expect(busy.eventCount).toBeLessThan(15_000);
});
