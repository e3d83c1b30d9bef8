import { expect, test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { WORKLOADS } from "../../../workloads/registry.ts";
import { groupOfProcess, KEYS_PER_GROUP, withGroups } from "../../core/plans/client-groups.ts";
import { ThreadTable } from "../../generator/context.ts";
import { simulate } from "../../hunt/simulate.ts";
import { ALL_CAPABILITIES, planOf } from "../plan/plan.ts";
import { runFlagsOf } from "../plan/run-request.ts";
import { GroupClients } from "./group-clients.ts";

/** Runs each workload throughout, and again in the second half. */
async function together(name, workloads, { distance = KEYS_PER_GROUP, models, ...options } = {}) {
  const system = SYSTEMS.find((it) => it.name === name);
  const flags = runFlagsOf({ on: "sim", faults: "none", timeLimit: 2, nodeCount: 3, ...options });
  const usual = { ...planOf(flags, 1, new Date(0), ALL_CAPABILITIES, system), isOneOfMany: true };
  const windows = [
    { fromMs: 0, untilMs: usual.timeLimitMs },
    { fromMs: 1_000, untilMs: 1_900 },
  ];
  const groups = windows
    .flatMap((window) => workloads.map((workload) => ({ ...window, workload })))
    .map((it, at) => ({
      ...it,
      concurrency: 4,
      rate: 40,
      keyCount: 2,
      ...(models && { models }),
      firstKey: at * distance,
      ...(it.workload === "write-once" && { isAudited: true }),
    }));
  const plan = withGroups(usual, groups);
  return { plan, ...(await simulate(plan, { subject: { system } })) };
}

test("groups keep to their own keys and windows, and the audit reads only its own", async () => {
  const { history, plan, verdict } = await together(
    "raft-kv",
    ["register", "sessions", "queue", "write-once"],
    { audit: true },
  );
  expect(verdict).toMatchObject({ valid: true, checkers: { audit: { valid: true } } });
  for (const { invoke } of history.operations) {
    const { firstKey, fromMs } = groupOfProcess(plan, invoke.process);
    expect(Number(/\d+$/.exec(invoke.key)) - firstKey).toSatisfy((it) => it >= 0 && it < 1_000);
    expect(invoke.time).toBeGreaterThanOrEqual(fromMs * 1e6);
  }
});

test("all transaction workloads pass on shifted keys", async () => {
  const names = WORKLOADS.filter((it) => it.keys === "any" && it.requests.includes("txn")).map(
    (it) => it.name,
  );
  const { verdict } = await together("two-phase-commit", names);
  expect([verdict.valid, verdict.reason]).toEqual([true, expect.stringContaining("write-skew")]);
});

test("groups that share their keys fail, under the workload's usual name and at the right lines", async () => {
  const { group, history, verdict } = await together("raft-kv", ["register"], { distance: 0 });
  expect(group).toMatch(/^linearizable\//);
  for (const { key, lines, ops } of verdict.checkers.linearizable.findings) {
    expect(lines).toEqual(ops.map((index) => index + 1));
    expect(ops.map((index) => history.opAt(index).key)).toEqual(ops.map(() => key));
  }
});

test("a group's generator sees maintenance, and no other fault", () => {
  const seen = [];
  const watcher = {
    next: () => ({ kind: "pending", rest: watcher }),
    update: (_, { f }) => seen.push(f) && watcher,
  };
  const workload = { name: "watcher", generator: () => watcher };
  const system = { ...SYSTEMS.find((it) => it.name === "raft-kv"), ownWorkloads: [workload] };
  const usual = planOf(runFlagsOf({ on: "sim" }), 1, new Date(0), ALL_CAPABILITIES, system);
  const group = {
    workload: "watcher",
    concurrency: 1,
    rate: 1,
    firstKey: 0,
    fromMs: 0,
    untilMs: 9,
    hasSpares: true,
  };
  const clients = new GroupClients(
    { plan: withGroups(usual, [group]), system, workload },
    () => usual,
  );
  const context = new ThreadTable([0, "kill", "maintenance"]).context(1);
  const { rest } = clients.generator().next(context);
  for (const f of ["kill", "maintenance"])
    rest.update(context, { f, thread: f, type: "info", time: 1 });
  expect(seen).toEqual(["maintenance"]);
});

test("convergence is decided on a single node", async () => {
  const options = { nodeCount: 1, models: ["convergence"] };
  const { verdict } = await together("raft-kv", ["register"], options);
  expect(verdict.valid, verdict.reason).toBe(true);
});
