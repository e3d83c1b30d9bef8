import { describe, expect, test } from "vitest";
import { UsageError } from "../core/errors.ts";
import { CLIENT_FAULTS } from "../core/faults/fault-types.ts";
import {
  ADMINISTRATIVE_FAULTS,
  FAULT_NAMES,
  type FaultName,
  faultRecords,
  faultWindows,
  serverDiskFaults,
} from "../core/faults/faults.ts";
import { History } from "../core/history/history.ts";
import { NS_PER_MS } from "../core/ids.ts";
import { TURNS } from "./faults/registry.ts";
import type { NemesisPackage } from "./package.ts";
import { createNemeses, FAULTS, targetsWithoutLeaders } from "./packages.ts";
import { FakeCluster } from "./testing/fake-cluster.ts";
import { driveLanes, type VirtualLane } from "./testing/virtual-lanes.ts";

const createNemesisPackages = (options) => createNemeses(options).nemeses;
const THREE: readonly FaultName[] = ["partition", "kill", "pause"];

const INTERVAL_MS = 5_000;
const LATENCY_MS = 50;

/** The faults that apply to any system, without admin operations or multiple versions. */
const DRIVEN = FAULTS.filter(({ isAdminOperation }) => !isAdminOperation).map(({ name }) => name);

const laneOf = ({ name, nemesis, generator }: NemesisPackage): VirtualLane => ({
  name,
  generator,
  latencyMs: () => LATENCY_MS,
  invoke: (f, value) => nemesis.invoke(f, value),
});
/** Runs these faults on a well-behaved fake cluster for `untilMs`, then heals them. */
async function run(
  seed: number,
  untilMs: number,
  cluster = new FakeCluster(5),
  faults: readonly FaultName[] = THREE,
) {
  const packages = createNemesisPackages({ faults, cluster, seed, intervalMs: INTERVAL_MS });
  const hits = await driveLanes(packages.map(laneOf), untilMs);
  const heals = await driveLanes(
    packages.map((each) => laneOf({ ...each, generator: each.finalGenerator })),
    10_000,
  );
  const later = heals.map((op) => ({ ...op, time: op.time + (untilMs + 1_000) * NS_PER_MS }));
  return { cluster, history: new History([...hits, ...later]) };
}

test("in a leaderless system, no fault targets leaders and every fault still has a target", () => {
  const names = FAULTS.map(({ name }) => name).filter((name) => name !== "hand-over");
  const targets = targetsWithoutLeaders(names);
  for (const name of names) {
    expect(targets[name]).not.toEqual([]);
    for (const target of targets[name] ?? []) expect(target).not.toMatch(/leader|rivals/);
  }
  expect(targets.kill).toContain("one");
});

test("a package heals every fault that it injects", async () => {
  const cluster = new FakeCluster(5);
  const [kill] = createNemesisPackages({
    faults: ["kill"],
    cluster,
    seed: 1,
    intervalMs: INTERVAL_MS,
    targets: { kill: ["all"] },
  });
  if (!kill) throw new Error("no package");
  const ops = await driveLanes([laneOf(kill)], INTERVAL_MS);
  expect(ops.map(({ f, value }) => [f, value])).toMatchObject([
    ["kill", { target: "all" }],
    ["kill", { outcome: "installed", nodes: ["n1", "n2", "n3", "n4", "n5"] }],
    ["restart", null],
    ["restart", { outcome: "healed", nodes: ["n1", "n2", "n3", "n4", "n5"] }],
  ]);
});

test("in 17 seconds with an interval of 5, each fault is verified at least twice, for any seed", async () => {
  let windowCount = 0;
  for (let seed = 0; seed < 100; seed++) {
    const { cluster, history } = await run(seed, 17_000);
    const windows = faultWindows(history);
    windowCount += windows.length;
    for (const name of THREE) {
      const own = windows.filter(({ fault }) => fault === name);
      expect(own.length, `${name} of seed ${seed}`).toBeGreaterThanOrEqual(2);
      expect(own.every(({ toNs }) => toNs !== null)).toBe(true);
    }
    expect(faultRecords(history).filter(({ record }) => record.outcome === "failed")).toEqual([]);
    expect([...cluster.states.values()].every((state) => state === "running")).toBe(true);
    expect(cluster.grudge.size).toBe(0);
  }
  expect(windowCount / 100).toBeGreaterThan(3 * THREE.length);
});

test("for any seed, each fault is active alone at least once, with a majority unaffected", async () => {
  for (let seed = 0; seed < 50; seed++) {
    const windows = faultWindows((await run(seed, INTERVAL_MS)).history);
    expect(windows.map(({ fault }) => fault)).toEqual(["partition", "pause", "kill"]);
    for (const [i, { nodes, fromNs, toNs }] of windows.entries()) {
      expect(nodes.length).toBeLessThan(3);
      expect((toNs ?? 0) - fromNs).toBeGreaterThan(900 * NS_PER_MS);
      expect(toNs).toBeLessThan(windows[i + 1]?.fromNs ?? Number.POSITIVE_INFINITY);
    }
  }
});

// Corruption and Byzantine faults are never combined: Byzantine-tolerant nodes do not also expect corrupted disks.
const FOR_SERVERS = [...Object.keys(serverDiskFaults(null)), ...CLIENT_FAULTS];
const allBut = (without) => DRIVEN.filter((name) => ![without, ...FOR_SERVERS].includes(name));
test.each([
  ["all faults but byzantine", allBut("byzantine")],
  ["all faults but corruption", allBut("corruption")],
  ["the faults for servers", [...FOR_SERVERS, "kill", "pause"]],
])("with %s, each is verified within 17 seconds and none is left active", async (_, faults) => {
  for (let seed = 0; seed < 15; seed++) {
    const { cluster, history } = await run(seed, 17_000, new FakeCluster(5), faults);
    const windows = faultWindows(history);
    expect(windows.every(({ toNs }) => toNs !== null)).toBe(true);
    // Without a leader, leader targets are skipped, and each fault tries another target in the same turn.
    const seen = new Set(windows.map(({ fault }) => fault));
    expect(faults.filter((name) => !seen.has(name))).toEqual([]);
    expect(faultRecords(history).filter(({ record }) => record.outcome === "failed")).toEqual([]);
    expect([...cluster.states.values()].every((state) => state === "running")).toBe(true);
    expect(cluster.injected.size).toBe(0);
    expect(cluster.grudge.size).toBe(0);
  }
});

test("a fault's nodes and severity do not depend on the other faults", async () => {
  const startsOf = async (faults: readonly FaultName[]) => {
    const { history } = await run(3, 60_000, new FakeCluster(5), faults);
    return faultRecords(history).flatMap(({ record: { fault, phase, description } }) =>
      fault === "packet" && phase === "start" ? [description] : [],
    );
  };
  const together = await startsOf(["packet", "partition", "bandwidth"]);
  const alone = await startsOf(["packet"]);
  expect(together.length).toBeGreaterThan(10);
  expect(alone.slice(0, 10)).toEqual(together.slice(0, 10));
});

test("the same seed gives the same history, another seed another one", async () => {
  const ops = async (seed: number) => (await run(seed, 20_000)).history.ops;
  expect(await ops(5)).toEqual(await ops(5));
  expect(await ops(6)).not.toEqual(await ops(5));
});

test("a driver whose pauses have no effect is detected", async () => {
  const cluster = new FakeCluster(5);
  cluster.failures = { pause: cluster.nodes };
  const { history } = await run(1, 20_000, cluster);
  const pauses = faultRecords(history).filter(({ record }) => record.fault === "pause");
  const outcomes = new Set(
    pauses.filter(({ record }) => record.phase === "start").map(({ record }) => record.outcome),
  );
  expect(outcomes).not.toContain("installed");
  expect(outcomes).toContain("failed");
});

describe("names", () => {
  const usageErrorOf = (act: () => unknown): UsageError => {
    try {
      act();
    } catch (thrown) {
      if (thrown instanceof UsageError) return thrown;
    }
    throw new Error("no usage error");
  };

  test("an unsupported target is rejected", () => {
    const create = (targets: readonly string[]) =>
      createNemesisPackages({
        faults: ["kill"],
        cluster: new FakeCluster(3),
        seed: 1,
        intervalMs: 1_000,
        targets: { kill: targets },
      });
    const error = usageErrorOf(() => create(["leadr"]));
    expect(error.message).toBe("Invalid fault 'kill:target=leadr': unknown target 'leadr'");
    expect(error.hint).toBe(
      "Did you mean 'leader'? Known: n1, n2, n3, one, minority, majority, all, leader, followers, leaders.",
    );
    expect(usageErrorOf(() => create([])).message).toBe(
      "The fault 'kill' has an empty list of targets",
    );
  });

  test("admin operations require a system that supports them", () => {
    const create = (fault: FaultName) =>
      createNemesisPackages({
        faults: [fault],
        cluster: new FakeCluster(3),
        seed: 1,
        intervalMs: 1_000,
      });
    for (const fault of ADMINISTRATIVE_FAULTS) {
      expect(usageErrorOf(() => create(fault)).message).toBe(
        `The fault '${fault}' is not supported here: the system has no admin operations`,
      );
    }
  });

  test("every fault is listed, and takes turns unless it is an admin operation", () => {
    expect(FAULTS.map(({ name }) => name)).toEqual(FAULT_NAMES);
    expect([...TURNS].sort()).toEqual([...DRIVEN].sort());
    for (const { targets, firstTargets } of FAULTS)
      expect(targets).toEqual(expect.arrayContaining([...firstTargets]));
  });

  test("fault and operation names are unique", () => {
    const names = FAULTS.flatMap(({ name, start, stop }) => [...new Set([name, start]), stop]);
    expect(new Set(names).size).toBe(names.length);
  });
});

test("a single real node gets every crash point, although it has no followers", async () => {
  const cluster = Object.assign(new FakeCluster(1), { driver: "docker" });
  cluster.elect("n1");
  const { history } = await run(1, 60_000, cluster, ["crash-point"]);
  const outcomes = faultRecords(history).map(({ record }) => record.outcome);
  expect(new Set(outcomes)).toEqual(new Set(["installed", "healed"]));
});
