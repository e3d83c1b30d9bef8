import { expect, test } from "vitest";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { PartitionNemesis } from "./partition-nemesis.ts";

test("a partition is generated on injection, verified, and healed", async () => {
  const cluster = new FakeCluster(5);
  const nemesis = new PartitionNemesis(cluster, 1);

  const started = await nemesis.invoke("start-partition", { target: "one" });
  expect(started).toMatchObject({
    fault: "partition",
    phase: "start",
    outcome: "installed",
    target: "one",
    evidence: { lost: 5 },
  });
  expect(started.nodes).toHaveLength(1);
  expect(cluster.grudge.get(started.nodes[0] ?? "")?.size).toBe(4);

  expect(await nemesis.invoke("stop-partition", null)).toEqual({
    fault: "partition",
    phase: "stop",
    outcome: "healed",
    target: "one",
    nodes: started.nodes,
    description: `healed: ${started.description}`,
    evidence: { lost: 0 },
  });
  expect(cluster.grudge.size).toBe(0);
});

test("the n-th partition of a seed is always the same, and differs from the previous one", async () => {
  const record = async (seed: number): Promise<readonly string[]> => {
    const nemesis = new PartitionNemesis(new FakeCluster(9), seed);
    const descriptions: string[] = [];
    for (let n = 0; n < 4; n++)
      descriptions.push(
        (await nemesis.invoke("start-partition", { target: "halves" })).description,
      );
    return descriptions;
  };
  const first = await record(7);
  expect(await record(7)).toEqual(first);
  expect(await record(8)).not.toEqual(first);
  expect(new Set(first).size).toBe(4);
});

test("a partition fails if probes still get through", async () => {
  const cluster = new FakeCluster(3);
  cluster.failures = { partition: true };
  const nemesis = new PartitionNemesis(cluster, 1);
  const record = await nemesis.invoke("start-partition", { target: "halves" });
  expect(record).toMatchObject({ outcome: "failed", evidence: { lost: 0 } });
  expect(record.description).toMatch(/^not verified: \{n\d\} \| /);
});

test("a heal fails until it is verified, and then describes what was healed", async () => {
  const cluster = new FakeCluster(3);
  const nemesis = new PartitionNemesis(cluster, 1);
  const { description } = await nemesis.invoke("start-partition", { target: "one" });
  cluster.failures = { heal: true };
  expect(await nemesis.invoke("stop-partition", null)).toMatchObject({
    outcome: "failed",
    description: `not verified as healed: ${description}`,
  });
  cluster.failures = {};
  expect(await nemesis.invoke("stop-partition", null)).toMatchObject({
    outcome: "healed",
    description: `healed: ${description}`,
  });
});

test("healing without an active partition still runs, and reports that", async () => {
  const cluster = new FakeCluster(3);
  cluster.grudge = new Map([["n1", new Set(["n2"])]]);
  expect(await new PartitionNemesis(cluster, 1).invoke("stop-partition", null)).toEqual({
    fault: "partition",
    phase: "stop",
    outcome: "healed",
    target: "none",
    nodes: [],
    description: "healed: all links (no partition was active)",
    evidence: { lost: 0 },
  });
});

test("leader: isolates the leader with the highest term, ignoring deposed, paused and dead nodes", async () => {
  const cluster = new FakeCluster(5);
  cluster.elect("n2", 3);
  cluster.elect("n4", 4);
  cluster.elect("n5", 9);
  cluster.states.set("n5", "down");
  const record = await new PartitionNemesis(cluster, 1).invoke("start-partition", {
    target: "leader",
  });
  expect(record).toMatchObject({
    outcome: "installed",
    nodes: ["n4"],
    description: "{n4} | {n1 n2 n3 n5}",
  });
});

test("leader-deaf: the leader can send but not receive", async () => {
  const cluster = new FakeCluster(3);
  cluster.elect("n2", 3);
  await new PartitionNemesis(cluster, 1).invoke("start-partition", { target: "leader-deaf" });
  expect(cluster.grudge).toEqual(new Map([["n2", new Set(["n1", "n3"])]]));
});

test("a partition that the kernel does not support is rolled back and skipped, not failed", async () => {
  const cluster = new FakeCluster(5);
  const { partition: apply } = cluster.network;
  cluster.network.partition = async (grudge) => ({
    ...(await apply(grudge)),
    holds: false,
    unsupported: "cuts of one direction: no match bpf",
  });
  const nemesis = new PartitionNemesis(cluster, 1);
  expect(await nemesis.invoke("start-partition", { target: "one-way" })).toMatchObject({
    outcome: "skipped",
    description: "not supported here: cuts of one direction: no match bpf",
  });
  expect(cluster.grudge.size).toBe(0);
});

test("in scenarios, a paused node is among the isolated followers, so it resumes partitioned", async () => {
  for (let seed = 0; seed < 10; seed++) {
    const cluster = new FakeCluster(5);
    cluster.states.set("n4", "paused");
    const nemesis = new PartitionNemesis(cluster, seed, null, true);
    const { nodes } = await nemesis.invoke("start-partition", { target: "followers" });
    expect(nodes).toHaveLength(2);
    expect(nodes).toContain("n4");
  }
});

test("followers: isolates a minority without the leader", async () => {
  const sides = new Set<string>();
  for (let seed = 0; seed < 30; seed++) {
    const cluster = new FakeCluster(5);
    cluster.elect("n3", 7);
    const nemesis = new PartitionNemesis(cluster, seed);
    const { nodes, outcome } = await nemesis.invoke("start-partition", { target: "followers" });
    expect(outcome).toBe("installed");
    expect(nodes).toHaveLength(2);
    expect(nodes).not.toContain("n3");
    sides.add(nodes.join());
  }
  expect(sides.size).toBeGreaterThan(3);
});

test("the fault is skipped with a reason if there is no leader or the cluster is too small", async () => {
  const cluster = new FakeCluster(2);
  const nemesis = new PartitionNemesis(cluster, 1);
  expect(await nemesis.invoke("start-partition", { target: "leader" })).toMatchObject({
    outcome: "skipped",
    nodes: [],
    description: "no running node reports being the leader",
  });
  expect(await nemesis.invoke("start-partition", { target: "bridge" })).toMatchObject({
    outcome: "skipped",
    description: "2 nodes cannot be partitioned this way",
  });
  expect(cluster.acts).toEqual([]);
});

test("a partition that separates no two live nodes is skipped, because it cannot be verified", async () => {
  const cluster = new FakeCluster(3);
  cluster.elect("n1");
  const nemesis = new PartitionNemesis(cluster, 1);
  cluster.states.set("n2", "down");
  cluster.states.set("n3", "down");
  expect(await nemesis.invoke("start-partition", { target: "leader" })).toMatchObject({
    outcome: "skipped",
    description: "fewer than two nodes are up",
  });

  cluster.states.set("n2", "paused");
  expect(await nemesis.invoke("start-partition", { target: "leader" })).toMatchObject({
    outcome: "installed",
    nodes: ["n1"],
  });

  cluster.elect("n2");
  cluster.states.set("n2", "down");
  cluster.states.set("n3", "running");
  const bridges = new Set<string>();
  for (let n = 0; n < 20; n++) {
    const { outcome, description } = await nemesis.invoke("start-partition", { target: "bridge" });
    bridges.add(`${outcome} ${/ n\d /.exec(description)?.[0].trim()}`);
  }
  expect([...bridges].sort()).toEqual(["installed n2", "skipped n1", "skipped n3"]);
});

test("unknown operations and values are rejected", async () => {
  const nemesis = new PartitionNemesis(new FakeCluster(3), 1);
  await expect(nemesis.invoke("kill", null)).rejects.toThrow("no operation 'kill'");
  await expect(nemesis.invoke("start-partition", { target: "ring" })).rejects.toThrow(
    `Nemesis operation 'start-partition' has an invalid value: {"target":"ring"}`,
  );
});
