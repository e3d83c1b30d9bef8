// Small services, each with a bug that only one kind of seed reaches, and most with a fixed twin.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { defineSystem, defineWorkload, httpClient, reservations, tasks } from "../../api/index.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { HUNT_OPTIONS } from "../../options/hunt-options.ts";
import { parseOptions } from "../../options/parse-options.ts";
import { writeProject } from "../../simulator/nodejs/testing/run-programs.ts";
import { huntFlagsOf } from "../hunt-request.ts";
import { scheduleOf } from "../replay/schedule-of.ts";
import { saveError } from "../save-run.ts";
import { simulate } from "../simulate.ts";
import { huntPlans } from "./hunt-plan.ts";
import { withEverydayFault } from "./shrink/everyday-fault.ts";
import { shrink } from "./shrink/shrink.ts";

vi.setConfig({ testTimeout: 120_000 });

const out = mkdtempSync(join(tmpdir(), "faultline-focus-"));
const project = writeProject({
  "serve.cjs": `module.exports = (handle) => require("node:http").createServer(async ({ url }, response) => {
    try { response.end(JSON.stringify((await handle(url.slice(1))) ?? null)); }
    catch (error) { response.writeHead(500).end(error.message); }
  }).listen(Number(process.env.PORT));`,
  "echo.cjs": `require("./serve.cjs")(() => true);
    require("node:net").createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(4000);`,
  // Keeps the start of a line from the previous connection.
  "lines.cjs": `let socket, rest = "";
    (function connect() {
      if (process.env.FIXED) rest = "";
      socket = require("node:net").connect(4000, "store1").on("error", () => {}).on("close", () => setTimeout(connect, 10));
      socket.on("data", (data) => {
        const lines = (rest + data).split("\\n");
        rest = lines.pop();
        if (lines.some((line) => line !== "hello there")) throw new Error("garbled");
      });
    })();
    require("./serve.cjs")(() => void socket.write("hello there\\n"));`,
  // Replaces a file every five seconds, and needs that file to start.
  "timer.cjs": `const fs = require("node:fs"), file = process.env.HOME + "/state";
    if (fs.existsSync(file)) JSON.parse(fs.readFileSync(file));
    setInterval(() => {
      fs.writeFileSync(process.env.FIXED ? file + ".new" : file, "{}");
      if (process.env.FIXED) fs.renameSync(file + ".new", file);
    }, 5000);
    require("./serve.cjs")(() => true);`,
  // Answers the second request for an item after the client's timeout.
  "late.cjs": `const counts = {};
    require("./serve.cjs")((item) => (counts[item] = (counts[item] ?? 0) + 1) !== 2 ? counts[item] === 1
      : new Promise((resolve) => setTimeout(resolve, 1100, !process.env.FIXED)));`,
  // Keeps its tasks in memory. Task 3 crashes it.
  "memory.cjs": `const done = [];
    require("./serve.cjs")((id) => {
      if (id === "3" && !process.env.FIXED) setTimeout(() => { throw new Error("bad task"); }, 5);
      return id === "done" ? done : void done.push(Number(id));
    });`,
  // Has a lock of ten seconds for each item. With FIXED, a sale checks that the lock is still held.
  "locks.cjs": `const items = {};
    require("./serve.cjs")((path) => {
      const [action, name, owner] = path.split("/"), item = (items[name] ??= { until: 0 });
      if (action === "lock") return Date.now() > item.until && Object.assign(item, { owner, until: Date.now() + 10000 });
      if (item.owner === owner) item.until = 0;
      return action === "sell" && (item.owner === owner || !process.env.FIXED) && (item.sold = true);
    });`,
  "seller.cjs": `require("./serve.cjs")(async (name) => {
      const owner = require("node:crypto").randomInt(1e9);
      const call = async (action) => (await fetch(["http://store1:3000", action, name, owner].join("/"))).json();
      let item;
      while (!(item = await call("lock"))) await new Promise((resolve) => setTimeout(resolve, 2000));
      return call(item.sold ? "unlock" : "sell");
    });`,
  "flaky.cjs": `require("./serve.cjs")((id) => { if (id === "3") throw new Error("unlucky"); });`,
});
afterAll(() => {
  for (const folder of [out, project]) rmSync(folder, { recursive: true });
});

const byId = (id = "done") => ({ method: "POST", path: `/${id}` });
const client = httpClient({ call: byId, reserve: byId, submit: byId, done: () => byId() });
const calls = defineWorkload({
  name: "calls",
  requests: { call: (_, count) => count },
  finalCheck: { request: "done", check: () => true },
});
const jobs = tasks({ effects: "done", within: "5s" });

function serviceOf(file, { fixed = "", workload = calls, store = {}, ...role } = {}) {
  const api = { command: ["node", join(project, file)], dependsOn: ["store"], client, ...role };
  const roles = {
    store: { command: ["node", join(project, "echo.cjs")], port: 3_000, ...store },
    api: { ...api, env: ({ port }) => ({ PORT: `${port}`, FIXED: fixed }) },
  };
  return { system: defineSystem({ name: "app", roles, workloads: [workload] }), workload };
}

async function runOf(subject, seed, options = {}) {
  const flags = huntFlagsOf(parseOptions(HUNT_OPTIONS, options), subject);
  const plan = huntPlans(flags, new Date())(seed);
  return { plan, ...(await simulate(plan, { subject })) };
}

const injectedIn = ({ history }) =>
  faultRecords(history).flatMap(({ op, record }) =>
    record.outcome === "installed" ? { ...record, time: op.time } : [],
  );
const replayOf = ({ history, plan }, subject) =>
  simulate({ ...plan, schedule: scheduleOf(history, plan) }, { subject });

test("connections break inside requests and responses, and a schedule repeats that", async () => {
  const subject = serviceOf("lines.cjs");
  const run = await runOf(subject, 5, { faults: "reset" });
  expect(run.group).toContain("garbled");
  expect((await replayOf(run, subject)).group).toBe(run.group);
  const fixed = await runOf(serviceOf("lines.cjs", { fixed: "yes" }), 5, { faults: "reset" });
  expect(fixed.verdict.valid).toBe(true);
  expect(new Set(injectedIn(fixed).map(({ at }) => at.node))).toEqual(new Set(["api1", "store1"]));
});

test("a long run crashes a program in work that a timer starts", async () => {
  expect((await runOf(serviceOf("timer.cjs"), 22)).verdict.valid).toBe(false);
  expect((await runOf(serviceOf("timer.cjs", { fixed: "yes" }), 22)).verdict.valid).toBe(true);
});

test("one program is paused until its lease has expired, and shrinking keeps that pause", async () => {
  const sellers = (FIXED) =>
    serviceOf("seller.cjs", {
      count: 2,
      workload: reservations({ capacity: 1 }),
      store: { command: ["node", join(project, "locks.cjs")], env: { PORT: "3000", FIXED } },
    });
  const run = await runOf(sellers(""), 4);
  expect(run.group).toBe("reservations/oversold");
  expect(injectedIn(run).map(({ nodes }) => nodes.length)).toEqual(Array(8).fill(1));
  const simulateOne = (plan) => simulate(plan, { subject: sellers("") });
  const budget = { runs: 6, events: 1e6 };
  const shrunk = await shrink(run.plan, run.group, simulateOne, budget, { history: run.history });
  expect(shrunk.faults).toBe(1);
  expect((await runOf(sellers("yes"), 4)).verdict.valid).toBe(true);
});

test.each([2, 3])(
  "each of %i listed workloads meets every focus, unless one is chosen",
  (count) => {
    const workloads = [calls, jobs, reservations({ capacity: 1 })].slice(0, count);
    const command = ["node", join(project, "echo.cjs")];
    const system = defineSystem({ name: "app", command, client, workloads });
    const plansOf = (options) => {
      const planOf = huntPlans(
        huntFlagsOf(parseOptions(HUNT_OPTIONS, options), { system }),
        new Date(0),
      );
      return Array.from({ length: 8 * count }, (_, at) => planOf(at + 1));
    };
    const [plans, chosen] = [plansOf({}), plansOf({ workload: "tasks" })];
    expect(new Set(plans.map(({ seed, workload }) => workload + (seed % 8))).size).toBe(8 * count);
    expect(plans[0].workload).toBe("calls");
    expect(plans[1]).toEqual(chosen[1]);
    expect(chosen.every(({ workload }) => workload === "tasks")).toBe(true);
  },
);

test.each([
  ["a fault with a target", 2, { faults: "kill:target=store" }],
  ["a seed that spares the callers", 8, { faults: "kill" }],
])("%s hits only that role", async (_, seed, options) => {
  const run = await runOf(serviceOf("lines.cjs", { fixed: "yes" }), seed, options);
  const injected = injectedIn(run);
  expect(new Set(injected.flatMap(({ nodes }) => nodes))).toEqual(new Set(["store1"]));
  if (seed === 2) expect(injected.every(({ at }) => at !== undefined)).toBe(true);
});

test("a schedule keeps the times of faults, although asking for the leader takes time", async () => {
  const isLeader = () => new Promise((resolve) => setTimeout(resolve, 30, true));
  const subject = serviceOf("echo.cjs", { store: { isLeader } });
  const run = await runOf(subject, 2, { faults: "kill:target=store", ioFaults: false });
  const timesIn = (it) => injectedIn(it).map(({ time }) => time);
  expect(timesIn(run).length).toBeGreaterThan(1);
  expect(timesIn(await replayOf(run, subject))).toEqual(timesIn(run));
});

test.each([
  ["grant", "", false],
  ["refusal", "yes", true],
])("a %s that arrives after the timeout counts as one", async (_, fixed, valid) => {
  const subject = serviceOf("late.cjs", { fixed, workload: reservations({ capacity: 1 }) });
  expect((await runOf(subject, 1, { faults: "none" })).verdict.valid).toBe(valid);
});

test("accepting the tasks that one crash loses does not hide other lost tasks", async () => {
  const crashing = serviceOf("memory.cjs", { workload: jobs, restartOnExit: true });
  const { group } = await runOf(crashing, 1, { faults: "none" });
  expect(group).toBe("tasks/lost-task, after nodes/crash: Error: bad task at memory.cjs:3");
  for (const entry of [group, "tasks/lost-task", "bad task"])
    expect((await runOf(crashing, 1, { faults: "none", knownFailures: [entry] })).group).toBeNull();
  const killed = serviceOf("memory.cjs", { workload: jobs, fixed: "yes" });
  const options = { faults: "kill:target=api", knownFailures: [group] };
  expect((await runOf(killed, 1, options)).group).toBe("tasks/lost-task");
});

test("a kill replaces a power loss, but only of a node that the hunt may kill", async () => {
  const subject = serviceOf("memory.cjs", { workload: jobs, fixed: "yes" });
  const { group, history, plan } = await runOf(subject, 1, {
    faults: "power-loss:target=api",
    rate: 5,
  });
  const scheduled = { ...plan, schedule: scheduleOf(history, plan) };
  const replaced = (killable) => withEverydayFault(scheduled, group, { subject, killable });
  expect((await replaced(plan.nodes)).schedule.faults).toMatchObject([
    { fault: "kill", value: { nodes: ["api1"] } },
  ]);
  expect(await replaced(["store1"])).toBeNull();
});

test("an error without a fault gets a story, and its run stays valid", async () => {
  const subject = serviceOf("flaky.cjs");
  const { plan } = await runOf(subject, 1, { faults: "none", rate: 5 });
  const { folder, story } = await saveError("call: POST /*: * unlucky", plan, out, subject);
  expect(story.steps.map(({ text }) => text).join()).toContain("500 unlucky");
  expect(JSON.parse(readFileSync(join(folder, "verdict.json"), "utf8")).valid).toBe(true);
});
