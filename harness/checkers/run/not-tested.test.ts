import { expect, test } from "vitest";
import { defineSystem } from "../../api/define-system.ts";
import { redis } from "../../api/servers.ts";
import { History } from "../../core/history/history.ts";
import { leadershipOf } from "../../run/leadership.ts";
import { ALL_CAPABILITIES, planOf } from "../../run/plan/plan.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { SERVICE_CAPABILITIES } from "../../simulator/cluster/service-faults.ts";
import { notTestedIn } from "./not-tested.ts";

const client = { open: () => ({ read: async () => null, write: async () => {} }) };
const api = { command: ["node", "api.mjs"], client };

function caseOf(definition, options = {}, capabilities = ALL_CAPABILITIES) {
  const system = defineSystem({ name: "app", ...definition });
  const flags = runFlagsOf({ system: "app", ...options });
  return { system, plan: planOf(flags, 1, new Date(0), capabilities, system) };
}

test.each([
  [
    "one Redis node",
    { roles: { cache: redis.role({ count: 1 }), api: { ...api, count: 2 } } },
    "sole",
  ],
  ["three Redis nodes", { roles: { cache: redis.role({ count: 3 }), api } }, "reported"],
  ["a cluster without isLeader", { ...api, count: 3 }, "unreported"],
  ["a single node", { ...api, count: 1 }, "sole"],
])("the leader of %s", (_, definition, leader) => {
  expect(leadershipOf(caseOf(definition)).leader).toBe(leader);
});

test("the advice for a failover names a fault that the run could inject", () => {
  const withoutRoot = { ...ALL_CAPABILITIES, partition: "needs root" };
  expect(leadershipOf(caseOf({ ...api, count: 3 }, {}, withoutRoot)).fault).toBe("kill");
});

test("`all` lists only the skipped faults that the system could use elsewhere", () => {
  const definition = {
    ...api,
    count: 1,
    tolerates: ["kill", "cpu", "clog", "membership", "upgrade"],
  };
  const { plan } = caseOf(definition, { faults: "all" }, SERVICE_CAPABILITIES);
  expect(plan.leftOutFaults.map(({ fault }) => fault)).toEqual(["cpu"]);
});

function reads(okCount, error) {
  const ops = Array.from({ length: 100 }, (_, at) => [
    { process: 0, f: "read", value: null, type: "invoke" },
    {
      process: 0,
      f: "read",
      value: null,
      ...(at < okCount ? { type: "ok" } : { type: "fail", error }),
    },
  ]);
  return new History(ops.flat().map((op, index) => ({ ...op, index, time: index })));
}

test("a run in which almost no request was served says so", () => {
  const { plan } = caseOf(api, { faults: "kill" });
  expect(notTestedIn(plan, reads(6, "timeout"), {})).toMatchObject([
    { kind: "few-successes", message: expect.stringMatching(/6 of 100.*timeout/) },
  ]);
  expect(notTestedIn(plan, reads(60, "timeout"), {})).toEqual([]);
  expect(notTestedIn(plan, reads(6, "key-does-not-exist"), {})).toEqual([]);
});

test("a shrunk failure does not list what it lacks, and a replay gives no advice about flags", () => {
  const schedule = { faults: [], operations: [] };
  const plan = { ...caseOf(api, { faults: "none" }).plan, schedule };
  expect(notTestedIn(plan, reads(100), { set: { valid: false } })).toEqual([]);
  const notTested = [{ kind: "no-operations", message: "None.", hint: "Raise --rate." }];
  expect(notTestedIn(plan, reads(100), { nemesis: { valid: true, notTested } })).toContainEqual({
    kind: "no-operations",
    message: "None.",
  });
});
