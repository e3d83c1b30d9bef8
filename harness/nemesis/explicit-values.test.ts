import { expect, test } from "vitest";
import { clock } from "./faults/clock.ts";
import { corruption } from "./faults/corruption.ts";
import { cpu } from "./faults/cpu.ts";
import { diskFull } from "./faults/disk-full.ts";
import { kill } from "./faults/kill.ts";
import { packet } from "./faults/packet.ts";
import { PartitionNemesis } from "./faults/partition/partition-nemesis.ts";
import { NodeHolds } from "./node-holds.ts";
import { FakeCluster } from "./testing/fake-cluster.ts";

test("tutorial: the effect in a start record reproduces the fault with any seed", async () => {
  const first = new FakeCluster(5);
  const drawn = await new PartitionNemesis(first, 1).invoke("start-partition", {
    target: "halves",
  });
  const second = new FakeCluster(5);
  const again = new PartitionNemesis(second, 99);
  const repeated = await again.invoke("start-partition", drawn.effect ?? null);
  expect(second.grudge).toEqual(first.grudge);
  expect(repeated).toEqual({ ...drawn, target: "explicit" });
  expect(await again.invoke("stop-partition", null)).toMatchObject({
    outcome: "healed",
    target: "explicit",
  });
});

test.each(["one", "majorities-ring", "bridge", "one-way"])(
  "a partition of shape %s is reproduced link by link",
  async (target) => {
    const first = new FakeCluster(5);
    const { effect = null } = await new PartitionNemesis(first, 3).invoke("start-partition", {
      target,
    });
    const second = new FakeCluster(5);
    const repeated = await new PartitionNemesis(second, 4).invoke("start-partition", effect);
    expect(second.grudge).toEqual(first.grudge);
    expect(repeated.effect).toEqual(effect);
  },
);

test("unknown nodes are ignored, and the start is skipped if none remain", async () => {
  const cluster = new FakeCluster(3);
  const partition = new PartitionNemesis(cluster, 1);
  const partitioned = await partition.invoke("start-partition", {
    grudge: { n1: ["n2", "n5"], n4: ["n1"] },
  });
  expect(partitioned).toMatchObject({
    effect: { grudge: { n1: ["n2"] } },
    description: "n1 drops messages from n2",
  });
  const killing = kill.create({ cluster, seed: 1, holds: new NodeHolds() });
  expect(await killing.invoke("kill", { nodes: ["n9", "n2"] })).toMatchObject({ nodes: ["n2"] });
  const skipped = await killing.invoke("kill", { nodes: ["n9"] });
  expect(skipped.outcome).toBe("skipped");
  expect(skipped).not.toHaveProperty("effect");
});

test("permanent damage is determined by the seeds in the value", async () => {
  const first = new FakeCluster(5);
  const drawn = await corruption
    .create({ cluster: first, seed: 1, holds: new NodeHolds() })
    .invoke("corruption", { target: "minority" });
  const second = new FakeCluster(5);
  const again = corruption.create({ cluster: second, seed: 2, holds: new NodeHolds() });
  const repeated = await again.invoke("corruption", drawn.effect ?? null);
  expect(second.corruptions).toEqual(first.corruptions);
  expect(repeated.nodes).toEqual(drawn.nodes);
});

test.each([packet, clock, diskFull])(
  "a disturbance of kind $name is reproduced with the same severity",
  async ({ create, start }) => {
    const first = new FakeCluster(5);
    const drawn = await create({ cluster: first, seed: 5, holds: new NodeHolds() }).invoke(start, {
      target: "minority",
    });
    const second = new FakeCluster(5);
    const again = create({ cluster: second, seed: 6, holds: new NodeHolds() });
    await again.invoke(start, drawn.effect ?? null);
    expect(second.injected).toEqual(first.injected);
    expect(second.injected.size).toBe(2);
  },
);

test("a value that is neither a target nor explicit is rejected with an example", async () => {
  const cluster = new FakeCluster(3);
  await expect(
    new PartitionNemesis(cluster, 1).invoke("start-partition", { grudge: "n1" }),
  ).rejects.toThrow(/start-partition.*"grudge":"n1"/);
  await expect(
    cpu.create({ cluster, seed: 1, holds: new NodeHolds() }).invoke("start-cpu", {
      disturbances: { n1: { kind: "reset" } },
    }),
  ).rejects.toThrow("names a disturbance of kind 'reset'");
});
