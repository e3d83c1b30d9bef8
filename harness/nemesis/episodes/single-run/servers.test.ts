import { expect, test } from "vitest";
import { faultWindows } from "../../../core/faults/faults.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { runFaults } from "../../testing/run-faults.ts";

test("a server's first episode isolates only the leader, until a failover", async () => {
  const cluster = new FakeCluster(5);
  cluster.elect("n1", 1);
  const { history } = await runFaults(cluster, "partition,kill,pause", {
    failover: { extendsRun: true, timeoutMs: 30_000 },
    onTick: (timeMs) => timeMs > 12_000 && cluster.elect("n2", 2),
    more: { outageTargets: ["leader"] },
    gapMs: 100,
  });
  const [first, second] = faultWindows(history);
  expect(first).toMatchObject({ fault: "partition", nodes: ["n1"] });
  expect(first.toNs).toBeGreaterThan(12e9);
  expect(second.fromNs).toBeGreaterThan(first.toNs);
});

test("workers are crashed only after a time without faults, and the other faults still fit", async () => {
  const roles = { api: ["n1"], worker: ["n2"], broker: ["n3"] };
  const setup = { roles, more: { workerRoles: ["worker"] } };
  const { history } = await runFaults(new FakeCluster(3), "partition,kill,pause", setup);
  const windows = faultWindows(history);
  expect(windows[0]).toMatchObject({ fault: "kill", target: "worker" });
  for (const [at, { fault, fromNs, target }] of windows.entries())
    if (fault === "kill" && target === "worker")
      expect(fromNs - (windows[at - 1]?.toNs ?? 0)).toBeGreaterThan(3.9e9);
  expect(new Set(windows.map(({ fault }) => fault)).size).toBe(3);
});

test("no fault waits for a failover of a role with one node", async () => {
  const cluster = new FakeCluster(3);
  cluster.elect("n3", 1);
  const { history, messages } = await runFaults(cluster, "pause:target=leader", {
    roles: { api: ["n1", "n2"], broker: ["n3"] },
    failover: { extendsRun: true, timeoutMs: 30_000 },
  });
  expect(faultWindows(history).length).toBeGreaterThan(1);
  expect(messages).toEqual([]);
});
