import { describe, expect, test } from "vitest";
import { requestOf } from "../../api/run-options.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import { planSchema } from "../../core/plans/plan.ts";
import { ALL_CAPABILITIES } from "../../run/plan/plan.ts";
import { builtInPlan } from "../../run/testing/built-in.ts";
import { parseConfig } from "../../system/config.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { runFaults } from "../testing/run-faults.ts";

const roles = { db: ["n1"], api: ["n2", "n3"], worker: ["n4"] };

async function windowsOf(list, setup = {}, cluster = new FakeCluster(4)) {
  return faultWindows((await runFaults(cluster, list, { roles, ...setup })).history);
}

test("tutorial: aimed faults repeat on their targets for the whole run, alongside others", async () => {
  const windows = await windowsOf("pause,kill:target=worker,partition:target=db:duration=3s");
  const [kills, partitions, pauses] = ["kill", "partition", "pause"].map((name) =>
    windows.filter(({ fault }) => fault === name),
  );
  expect(kills.length).toBeGreaterThan(6);
  expect(kills.at(-1).fromNs).toBeGreaterThan(14e9);
  for (const kill of kills) expect(kill).toMatchObject({ target: "worker", nodes: ["n4"] });
  expect(partitions.length).toBeGreaterThan(1);
  for (const { description, fromNs, toNs } of partitions)
    expect([description, toNs - fromNs]).toEqual(["{n1} | {n2 n3 n4}", 3e9]);
  expect(pauses.length).toBeGreaterThan(1);
});

test.each([
  ["kill:target=api", ["n2 n3"]],
  ["kill:target=api.one", ["n2", "n3"]],
  ["pause:target=api.leader:duration=1s", ["n3"]],
  ["kill:target=n2,kill:target=db", ["n1", "n2"]],
  ["packet:target=api", ["n2 n3"]],
  ["disk-full:target=worker", ["n4"]],
  ["partition:target=api.leader:duration=1s", ["n3"]],
  ["partition:target=api", ["n2 n3"]],
  ["partition:between=api+db", ["n1 n2 n3"]],
  ["partition:between=n4,db", ["n1 n4"]],
])("%s affects %j", async (list, expected) => {
  const cluster = new FakeCluster(4);
  for (const node of ["n1", "n3"]) cluster.views.set(node, { leader: true });
  const hit = (await windowsOf(list, {}, cluster)).map(({ nodes }) => nodes.join(" "));
  expect([...new Set(hit)].sort()).toEqual(expected);
});

test("default faults hit every role, kill all nodes, and never take a majority of mixed roles", async () => {
  for (let seed = 0; seed < 5; seed++) {
    const windows = await windowsOf("partition,kill,pause", { seed });
    const hit = new Set(windows.map(({ fault, target }) => `${fault} ${target.split(".")[0]}`));
    const pairs = ["partition", "kill", "pause"].flatMap((fault) =>
      Object.keys(roles).map((role) => `${fault} ${role}`),
    );
    expect([...hit].sort()).toEqual([...pairs, "kill all"].sort());
  }
});

describe("plans", () => {
  const planWith = (nemesis, more = {}) =>
    builtInPlan(
      parseRunFlags({ system: "raft-kv", json: false, nemesis, ...more }),
      1,
      new Date(),
      ALL_CAPABILITIES,
    );
  const LIST = [
    { fault: "kill", target: "n2" },
    "pause",
    { fault: "partition", between: ["n1", "n3"], duration: "3s" },
  ];
  const TEXT = "kill:target=n2,pause,partition:between=n1+n3:duration=3s";

  test("aims are stored and kept in the command, however they were given", async () => {
    const plan = planWith(TEXT);
    expect(planSchema.parse(plan).aimedFaults).toEqual([
      { fault: "partition", between: ["n1", "n3"], durationMs: 3_000 },
      { fault: "kill", target: "n2" },
    ]);
    expect(plan.reproduce).toContain(`--faults ${TEXT} `);
    expect((await requestOf({ system: "raft-kv", nemesis: LIST })).flags.faults).toBe(TEXT);
    const axes = {
      system: ["raft-kv"],
      workload: ["register"],
      driver: ["sim"],
      nemesis: [LIST, TEXT],
    };
    expect(parseConfig({ suites: { a: { budget: 1, axes } } }, "f").suites.a.axes.nemesis).toEqual([
      TEXT,
      TEXT,
    ]);
  });

  test("only a default time limit grows", () => {
    expect(planWith("partition:duration=40s")).toMatchObject({
      timeLimitMs: 47_000,
      extendsForFailover: true,
    });
    const fixed = planWith("partition", { timeLimit: 20 });
    expect(fixed.extendsForFailover).toBeUndefined();
    expect(fixed.reproduce).toContain("--time-limit 20");
    expect(() => planWith("partition:duration=40s", { timeLimit: 20 })).toThrow(
      "--time-limit 20 is too short",
    );
  });

  test.each([
    ["kill:target=n9", "unknown target 'n9'"],
    ["kill:node=n1", "unknown option 'node'"],
    ["kill:n1", "expected NAME=VALUE"],
    ["kill:target=", "target has no value"],
    ["kill:target=n1:target=n2", "given twice"],
    ["kill:duration=3", "'3' is not a time"],
    ["kill:between=n1+n2", "only a partition"],
    ["partition:between=n1", "two or more"],
    ["partition:between=n1+n1", "n1 is on both sides"],
    ["partition:between=n1+db", "unknown role or node 'db'"],
    ["partition:target=n1:between=n1+n2", "cannot be combined"],
    ["membership:duration=1s", "has no duration"],
    ["all:target=n1", "take no options"],
  ])("%s is rejected", (list, message) => {
    expect(() => planWith(list)).toThrow(message);
  });

  test("a leader target needs a system with leaders, and objects have no other options", async () => {
    expect(() => planWith("kill:target=leader", { system: "quorum-kv" })).toThrow(
      "does not report a leader",
    );
    const request = requestOf({ system: "raft-kv", nemesis: [{ fault: "kill", nodes: ["n2"] }] });
    await expect(request).rejects.toMatchObject({
      hint: expect.stringContaining("Did you mean 'target'?"),
    });
  });
});
