import { expect, test } from "vitest";
import { faultWindows } from "../../../core/faults/faults.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { runFaults } from "../../testing/run-faults.ts";

test("a server's first scenario isolates only the leader, until a failover", async () => {
  const cluster = new FakeCluster(5);
  cluster.elect("n1", 1);
  const { history } = await runFaults(cluster, "partition,kill,pause", {
    failover: { extendsRun: true, timeoutMs: 30_000 },
    onTick: (timeMs) => timeMs > 12_000 && cluster.elect("n2", 2),
    more: { startsWithFailover: true },
    gapMs: 100,
  });
  const [first, second] = faultWindows(history);
  expect(first).toMatchObject({ fault: "partition", nodes: ["n1"] });
  expect(first.toNs).toBeGreaterThan(12e9);
  expect(second.fromNs).toBeGreaterThan(first.toNs);
});

test("workers are crashed only after they have run for a while", async () => {
  const roles = { api: ["n1"], worker: ["n2"], broker: ["n3"] };
  const setup = { roles, more: { workerRoles: ["worker"] } };
  const { history } = await runFaults(new FakeCluster(3), "partition,kill,pause", setup);
  const kills = faultWindows(history).filter(({ fault }) => fault === "kill");
  const first = kills.find(({ nodes }) => nodes.includes("n2"));
  expect(first.target).toBe("worker");
  expect(first.fromNs).toBeGreaterThan(4e9);
});
