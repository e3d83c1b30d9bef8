import { expect, test } from "vitest";
import { createNemeses } from "../packages.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { RejoinGate } from "./rejoin.ts";

test("a fault waits until every node is ready again, unless another fault is active", async () => {
  const cluster = new FakeCluster(3);
  const probes = [];
  cluster.openSession = () => ({
    call: () => new Promise((ready) => probes.push(ready)),
    close() {},
  });
  const options = { cluster, seed: 1, intervalMs: 1_000, rejoin: new RejoinGate(cluster) };
  const [partition, kill] = createNemeses({ ...options, faults: ["partition", "kill"] }).nemeses;
  const started = partition.nemesis.invoke("start-partition", { target: "one" });
  for (const ready of probes.slice(1)) ready();
  await new Promise(setImmediate);
  expect(cluster.acts).toEqual([]);
  probes[0]();
  expect((await started).outcome).toBe("installed");
  expect((await kill.nemesis.invoke("kill", { target: "one" })).outcome).toBe("installed");
  expect(probes).toHaveLength(3);
});
