import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { DefiniteFailure, defineSystem, defineWorkload, run, withCluster } from "../api/index.ts";
import { faultRecords } from "../core/faults/faults.ts";
import { harnessNotes } from "../core/history/notes.ts";
import { packageRoot } from "../node/compiled-entry.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-roles-"));
afterAll(() => rmSync(out, { recursive: true }));

const command = ["node", join(packageRoot(), "harness/drivers/fixtures/role.mjs")];
const workload = defineWorkload({
  name: "pings",
  requests: { ping: {} },
  finalCheck: { request: "workload", check: (name) => name === "pings" },
});

class Client {
  constructor(endpoint) {
    this.endpoint = endpoint;
  }
  async ping() {
    if (!(await fetch(this.endpoint.url)).ok) throw new DefiniteFailure("closed");
  }
  workload() {
    return this.endpoint.workload;
  }
}

function events(name) {
  const file = join(out, name);
  return {
    role: (options = {}, extra = {}) => ({
      command,
      env: (node) => ({
        EVENTS: file,
        NODE: node.name,
        PORT: `${node.port}`,
        DATA: node.dataFolder,
        ...extra,
      }),
      ...options,
    }),
    note: (event) => appendFileSync(file, `${event}\n`),
    list: () => readFileSync(file, "utf8").trim().split("\n"),
  };
}

test("roles start in order, hooks run, and only the role with a client gets requests", async () => {
  const { list, note, role } = events("order");
  const system = defineSystem({
    name: "shop",
    roles: {
      worker: role({ dependsOn: ["api"], logs: ["own.log"] }),
      api: role({ count: 2, dependsOn: ["db"], client: Client }),
      db: role(
        { port: 5000, setup: ({ nodes }) => note(`db setup ${nodes.length}`) },
        { DELAY_MS: "300" },
      ),
    },
    async setup({ nodes, roles }) {
      note(`setup ${nodes.map(({ name }) => name)}`);
      for (const { url } of roles.api) await fetch(`${url}/open`);
    },
    recover: () => note("recover"),
  });
  const result = await run({ system, workload, out, nemesis: "none", timeLimit: 1, rate: 50 });
  expect(result.valid, result.summary).toBe(true);
  const all = list();
  expect(all.slice(0, 3)).toEqual(["db1 started", "db1 listens", "db setup 1"]);
  expect(all.slice(7).sort()).toEqual(["setup db1,api1,api2,worker1", "worker1 started"]);
  const served = new Set(result.history.operations.map(({ completion }) => completion.node));
  expect([...served].sort()).toEqual(["api1", "api2"]);
  expect(readFileSync(join(result.folder, "nodes/worker1/own.log"), "utf8")).toContain(
    "worker1 writes",
  );
});

test("a run reports the version that its nodes state, and stops if another was requested", async () => {
  const own = { name: "stating", count: 1, client: Client, runningVersion: () => "server v2.5.1" };
  const system = defineSystem(events("version").role(own, { OPEN: "yes" }));
  const runOf = (version) =>
    run({ system, workload, out, nemesis: "none", timeLimit: 1, settings: { version } });
  const { folder } = await runOf("2.5");
  expect(JSON.parse(readFileSync(join(folder, "plan.json"), "utf8")).serverVersion).toBe("2.5.1");
  await expect(runOf("2.4")).rejects.toThrow("states version 2.5.1");
});

test("recover runs if nothing is served after healing, and can restart a node with other variables", async () => {
  const system = defineSystem({
    ...events("recover").role({ name: "stuck", count: 1, client: Client }),
    recover: ({ restart }) => restart("n1", { env: { OPEN: "yes" } }),
  });
  const result = await run({ system, workload, out, nemesis: "none", timeLimit: 1, rate: 50 });
  const op = result.history.nemesisOps.find(({ f }) => f === "recover-hook");
  expect(harnessNotes(result.history)).toContainEqual({
    note: "recover-hook",
    why: "no request succeeded",
  });
  const pings = result.history.operations.filter(({ invoke }) => invoke.f === "ping");
  const outcomes = (isAfter) =>
    new Set(
      pings.filter((it) => it.invoke.index > op.index === isAfter).map((it) => it.completion.type),
    );
  expect([...outcomes(false)]).toEqual(["fail"]);
  expect([...outcomes(true)]).toEqual(["ok"]);
});

test("recover also runs when a node fails to restart", async () => {
  const { list, role } = events("bootstrap");
  const system = defineSystem({
    ...role({ name: "once", count: 1 }, { OPEN: "yes", ONCE: "yes" }),
    recover: ({ restart }) => restart("n1", { env: { ONCE: "" } }),
  });
  await withCluster(
    { system, seed: 1, out, checkers: [] },
    async ({ heal, kill, nodes: [{ url }] }) => {
      await kill("n1");
      await heal();
      expect((await fetch(url)).ok).toBe(true);
    },
  );
  expect(list().filter((it) => it === "n1 started")).toHaveLength(3);
});

test("withCluster restarts one of several killed nodes", async () => {
  const system = defineSystem(events("one").role({ name: "two", count: 2 }, { OPEN: "yes" }));
  const { history } = await withCluster({ system, seed: 1, out, checkers: [] }, async (cluster) => {
    const isUp = ({ url }) =>
      fetch(url).then(
        ({ ok }) => ok,
        () => false,
      );
    await expect(cluster.restart("n2")).rejects.toThrow("no fault has killed it");
    await cluster.kill("n1", "n2");
    await cluster.restart("n2");
    expect(await Promise.all(cluster.nodes.map(isUp))).toEqual([false, true]);
  });
  const descriptions = history.nemesisOps.flatMap(({ value }) => value?.description ?? []);
  expect(descriptions).toEqual(["killed n1 n2", "restarted n2", "left n1 down", "restarted n1"]);
});

test("with restartOnExit, a node that exits comes back and is no incident", async () => {
  const { list, role } = events("exit");
  const system = defineSystem(
    role({ name: "exits", count: 1, restartOnExit: true }, { OPEN: "yes" }),
  );
  const result = await withCluster(
    { system, seed: 1, out, checkers: [] },
    async ({ nodes: [{ url }] }) => {
      await fetch(`${url}/exit`).catch(() => {});
      await expect.poll(async () => (await fetch(url)).ok, { timeout: 60_000 }).toBe(true);
    },
  );
  expect(list().filter((it) => it === "n1 started")).toHaveLength(2);
  expect(harnessNotes(result.history).filter(({ note }) => note === "incident")).toEqual([]);
});

test("a node that ignores SIGTERM is killed after the grace period of its role", async () => {
  const program = `process.on("SIGTERM", () => {}); http.createServer((_, it) => it.end()).listen(process.env.PORT)`;
  const options = { name: "stubborn", count: 1, gracePeriod: 0.2, client: Client };
  const system = defineSystem(
    events("grace").role({ ...options, command: ["node", "-e", program] }),
  );
  const { history } = await run({
    system,
    workload,
    out,
    faults: "terminate",
    seed: 1,
    timeLimit: 3,
    faultInterval: 0.5,
  });
  expect(faultRecords(history)[0].record.evidence.n1).toMatchObject({
    graceMs: 200,
    graceSufficed: false,
  });
});

test("a failed start shows progress, the last readiness error and the node's logs", async () => {
  const ready = () => Promise.reject(new Error("no quorum"));
  const db = events("start").role({
    port: 5000,
    client: Client,
    logs: ["own.log"],
    ready,
    readyTimeout: 4,
  });
  const printed = [];
  const system = defineSystem({ name: "slow", roles: { db } });
  const error = await run({ system, workload, out, log: (it) => printed.push(it) }).catch(
    (it) => it,
  );
  expect(error.message).toMatch(
    /db1 did not start: not ready within 4 s.*no quorum[\s\S]*db1 writes its own log/,
  );
  expect(error.hint).toContain("readyTimeout");
  expect(printed.join("\n")).toContain("Waiting for db1");
});

test("a restarted node that is still catching up counts as healed", async () => {
  let isRestart = false;
  const options = { name: "late", count: 1, ready: () => !isRestart, readyTimeout: 2 };
  const system = defineSystem(events("late").role(options, { OPEN: "yes" }));
  const { history, verdict } = await withCluster(
    { system, seed: 1, out, checkers: [] },
    async ({ heal, kill }) => {
      await kill("n1");
      isRestart = true;
      await heal();
    },
  );
  expect(verdict.nemesis.kill).toMatchObject({ installed: 1, healed: 1 });
  expect(JSON.stringify(faultRecords(history))).toContain("not ready within 2 s");
});
