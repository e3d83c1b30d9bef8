import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineSystem } from "../../api/index.ts";
import { simulate } from "../../hunt/simulate.ts";
import { writeProject } from "../../simulator/nodejs/testing/run-programs.ts";
import { ALL_CAPABILITIES, planOf } from "../plan/plan.ts";
import { runFlagsOf } from "../plan/run-request.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";

// n1 takes the writes, and n2 copies its log. MODE says what happens to the entries 5 to 7.
const folder = writeProject({
  "store.cjs": `
    const fs = require("node:fs");
    const { HOME, MODE, NODE } = process.env;
    const file = HOME + "/log";
    const isRestarted = fs.existsSync(file);
    const log = isRestarted ? JSON.parse(fs.readFileSync(file, "utf8")) : [];
    const append = (entries) => (log.push(...entries), fs.writeFileSync(file, JSON.stringify(log)));
    const atLeader = (request) => fetch("http://n1:3000", { method: "POST", body: JSON.stringify(request) }).then((it) => it.json());
    if (isRestarted && (NODE === "n2" || MODE === "lost")) {
      if (["hole", "lost", "read-repair"].includes(MODE)) log.fill({}, 5, 8);
      if (MODE === "tail") log.fill({}, -3);
      if (MODE === "wrong") log[5].value = 999;
    }
    const limit = () => ({ stuck: 5, slow: log.length + 1 })[MODE];
    if (NODE === "n2") (async function copy() {
      await atLeader({ f: "log" }).then((all) => append(all.slice(log.length, limit())), () => {});
      setTimeout(copy, 400);
    })();
    function local(key) {
      const entries = log.filter((it) => it.key === key);
      return entries[0]?.f === "add" ? entries.map((it) => it.value) : entries.findLast((it) => "value" in it || MODE !== "no-deletes" || NODE === "n1")?.value;
    }
    async function serve(request) {
      const { f, key, keys } = request;
      if (f === "replica") return keys.map(local);
      if (NODE === "n1") return f === "log" ? log : f === "read" ? local(key) : append([request]);
      if (f === "read" && MODE === "read-repair") Object.assign(log, await atLeader({ f: "log" }));
      return atLeader(request);
    }
    require("node:http").createServer(async (request, response) => {
      let body = "";
      for await (const chunk of request) body += chunk;
      serve(JSON.parse(body)).then((it) => response.end(JSON.stringify(it ?? null)), () => response.destroy());
    }).listen(3000);`,
});
afterAll(() => rmSync(folder, { recursive: true }));

class Plain {
  constructor({ url }) {
    this.send = async (request) =>
      (await fetch(url, { method: "POST", body: JSON.stringify(request) })).json();
  }
  read(key) {
    return this.send({ f: "read", key });
  }
  write(key, value) {
    return this.send({ f: "write", key, value });
  }
  delete(key) {
    return this.send({ f: "delete", key });
  }
  add(key, value) {
    return this.send({ f: "add", key, value });
  }
}

const clientWith = (change = (values) => values) =>
  class extends Plain {
    async readReplica(keys) {
      return change(await this.send({ f: "replica", keys }));
    }
  };

async function audited(MODE, definition = {}, options = {}) {
  const system = defineSystem({
    name: "store",
    count: 2,
    command: ["node", join(folder, "store.cjs")],
    port: 3_000,
    env: ({ name }) => ({ MODE, NODE: name }),
    client: clientWith(),
    ...definition,
  });
  const load = { timeLimit: 1, rate: 30, concurrency: 1, keyCount: 2, faults: "none" };
  const flags = runFlagsOf({ on: "sim", audit: true, auditTimeout: 2, ...load, ...options });
  const plan = planOf(flags, 1, new Date(0), ALL_CAPABILITIES, system);
  const { history, verdict } = await simulate(plan, { subject: { system } });
  const { audit } = verdict.checkers;
  expect(verdict.valid, verdict.reason).toBe(audit.valid);
  return { ...audit, history, n2: audit.details.replicas[1] };
}

test("names the node and the range of a hole that shows only after a restart", async () => {
  const { findings, history, n2 } = await audited("hole");
  expect(n2).toMatchObject({ node: "n2", holes: 3 });
  expect(findings).toMatchObject([{ anomaly: "replica-hole" }]);
  expect(findings[0].ops.map((index) => history.ops[index].value)).toEqual([5, 7]);
  expect(findings[0].message).toMatch(/n2.*once-5 to once-7/);
});

test.each([
  ["hole", "set", "replica-hole"],
  ["tail", "set", "replica-hole"],
  ["tail", "write-once", "replica-hole"],
  ["wrong", "write-once", "replica-mismatch"],
  ["no-deletes", "ranges", "replica-missed-delete"],
  ["lost", "write-once", "lost-write"],
])("the defect '%s' under %s is a %s", async (mode, workload, anomaly) => {
  expect(await audited(mode, {}, { workload })).toMatchObject({
    valid: false,
    findings: [{ anomaly }],
  });
});

test.each([
  ["correct", "write-once"],
  ["correct", "set"],
  ["correct", "ranges"],
  ["slow", "write-once"],
  ["read-repair", "write-once"],
])("a %s replica passes under %s", async (mode, workload) => {
  const { details, n2, valid } = await audited(mode, {}, { workload });
  expect([valid, n2.present]).toEqual([true, details.acknowledged]);
});

test("a replica that stays behind leaves the run unknown", async () => {
  expect(await audited("stuck")).toMatchObject({
    valid: "unknown",
    n2: { present: 5, holes: 0 },
    notTested: [{ kind: "audit" }],
  });
});

test("a system that repairs on request may have holes, but may not lose writes", async () => {
  const repairs = { repairsOnRequest: true };
  expect(await audited("hole", repairs)).toMatchObject({ valid: true, n2: { holes: 3 } });
  expect(await audited("lost", repairs)).toMatchObject({ valid: false, lostWrites: { lost: 3 } });
});

test("the claim decides whether writes may be lost, and whether nodes are killed", async () => {
  const weak = { claims: () => ({ models: ["convergence"] }) };
  expect(await audited("lost", weak)).toMatchObject({ valid: true, details: { lost: 3 } });
  const fragile = { claims: () => ({ models: null, tolerates: ["pause"] }) };
  expect(await audited("hole", fragile)).toMatchObject({
    valid: true,
    notTested: [{ kind: "audit" }],
  });
});

test.each([
  ["returns strings", (values) => values.map(String)],
  ["returns too few values", (values) => values.slice(1)],
  ["finds nothing", (values) => values.map(() => null)],
  ["stores nothing", (values) => values.map(() => false)],
  ["throws", () => Promise.reject(new Error("no"))],
])("the result is unknown if readReplica %s", async (_, change) => {
  expect((await audited("correct", { client: clientWith(change) })).valid).toBe("unknown");
});

test("refuses an audit without the method, or of data that is overwritten", async () => {
  await expect(audited("correct", { client: Plain })).rejects.toThrow("cannot be audited");
  await expect(audited("correct", {}, { workload: "sessions" })).rejects.toThrow("--audit");
});

test("raft-kv passes the audit after faults", async () => {
  const given = {
    system: "raft-kv",
    on: "sim",
    audit: true,
    faults: "kill,partition",
    timeLimit: 6,
  };
  const { verdict } = await simulateBuiltIn(
    builtInPlan(runFlagsOf(given), 1, new Date(0), ALL_CAPABILITIES),
  );
  const { acknowledged, replicas } = verdict.checkers.audit.details;
  expect(verdict.valid).toBe(true);
  expect(replicas.map(({ present }) => present)).toEqual(Array(5).fill(acknowledged));
});
