import { expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { raftKv } from "./system.ts";

function startCluster(nodeCount = 3) {
  const cluster = new TestCluster({ system: raftKv, nodeCount, seed: 4 });
  cluster.runUntil(() => cluster.leaders().length === 1);
  const ask = (node, body) => cluster.ask(node, body);
  return { cluster, ask, leader: cluster.leaders()[0] };
}

test.each([1, 2, 3, 5])("tutorial: %i nodes elect a leader and serve one store", (nodeCount) => {
  const { ask, leader } = startCluster(nodeCount);
  expect(ask(leader, { type: "write", key: "x", value: 1 })).toMatchObject({ type: "write_ok" });
  expect(ask(leader, { type: "read", key: "x" })).toMatchObject({ type: "read_ok", value: 1 });
  const missed = ask(leader, { type: "cas", key: "x", from: 3, to: 4 });
  expect(missed).toMatchObject({ type: "error", code: 22, observed: 1 });
  expect(ask(leader, { type: "cas", key: "x", from: 1, to: 4 })).toMatchObject({ type: "cas_ok" });
});

test("a cas with create_if_not_exists creates a missing key", () => {
  const { ask, leader } = startCluster();
  const cas = { type: "cas", key: "q", from: [], to: [1] };
  expect(ask(leader, cas)).toMatchObject({ type: "error", code: 20 });
  const creating = { ...cas, create_if_not_exists: true };
  expect(ask(leader, creating)).toMatchObject({ type: "cas_ok" });
  expect(ask(leader, creating)).toMatchObject({ type: "error", code: 22, observed: [1] });
  expect(ask(leader, { ...cas, create_if_not_exists: false })).toMatchObject({ code: 22 });
});

test("a follower redirects to the leader", () => {
  const { ask, cluster, leader } = startCluster();
  cluster.runForMs(100);
  const follower = cluster.nodes.find((node) => node !== leader) ?? "none";
  const refusal = ask(follower, { type: "read", key: "x" });
  expect(refusal).toMatchObject({ type: "error", code: 11, leader });
  expect(refusal.text).toBe(`${follower} is not the leader, ${leader} is`);
});

test("invalid requests get errors 10 and 12", () => {
  const { ask, leader } = startCluster();
  expect(ask(leader, { type: "increment", key: "x" })).toMatchObject({ code: 10 });
  expect(ask(leader, { type: "cas", key: "x", from: 1 })).toMatchObject({ code: 12 });
  expect(ask(leader, { type: "read" }).text).toBe("'read' needs a field 'key'");
});

test("acknowledged writes survive a crash of every node", () => {
  const { ask, cluster, leader } = startCluster();
  ask(leader, { type: "write", key: "x", value: 1 });
  for (const node of cluster.nodes) cluster.crash(node);
  for (const node of cluster.nodes) cluster.restart(node);
  cluster.runUntil(() => cluster.leaders().length === 1);
  const [next = "none"] = cluster.leaders();
  expect(ask(next, { type: "read", key: "x" })).toMatchObject({ type: "read_ok", value: 1 });
});

test("a node that comes back from a partition does not depose the leader", () => {
  const { cluster, leader } = startCluster();
  const [away = "none", ...rest] = cluster.nodes.filter((node) => node !== leader);
  const term = cluster.view(leader)?.term;
  cluster.partition([away], [leader, ...rest]);
  cluster.runForMs(3_000);
  cluster.heal();
  cluster.runForMs(1_000);
  expect(cluster.leaders()).toEqual([leader]);
  expect(cluster.view(leader)?.term).toBe(term);
  expect(cluster.view(away)).toMatchObject({ role: "follower", leaderHint: leader });
});

test("a leader that receives no messages steps down on its own", () => {
  const { cluster, leader } = startCluster();
  for (const node of cluster.nodes) if (node !== leader) cluster.cut(node, leader);
  cluster.runUntil(() => cluster.view(leader)?.leader === false, 1_000);
  cluster.runForMs(2_000);
  expect(cluster.leaders()).not.toContain(leader);
  expect(cluster.leaders()).toHaveLength(1);
});
