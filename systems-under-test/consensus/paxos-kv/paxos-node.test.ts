import { expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { paxosKv } from "./system.ts";

/** Starts a cluster with a leader, and records the types of the messages sent from then on. */
function start(settings = {}, nodeCount = 3) {
  const cluster = new TestCluster({ system: paxosKv, nodeCount, settings });
  cluster.runUntil(() => cluster.leaders().length === 1);
  cluster.runForMs(100);
  const sent = [];
  cluster.drops = ({ body }) => {
    sent.push(body.type);
    return false;
  };
  const count = (type) => sent.filter((each) => each === type).length;
  return { cluster, count, leader: cluster.leaders()[0] };
}

const write = (value) => ({ type: "write", key: "x", value });

/** Sends a request to all nodes, as clients do in a fast round. */
function askAll(cluster, id, body) {
  const responses = [];
  for (const node of cluster.nodes) cluster.call("c9", id, node, body, (it) => responses.push(it));
  cluster.runForMs(200);
  return responses;
}

test("tutorial: the leader serves requests, and the other nodes redirect to it", () => {
  const { cluster, leader } = start();
  const other = cluster.nodes.find((node) => node !== leader);
  expect(cluster.ask(other, write(5))).toMatchObject({ type: "error", code: 11, leader });
  expect(cluster.ask(leader, write(5))).toMatchObject({ type: "write_ok" });
  expect(cluster.ask(leader, { type: "read", key: "x" })).toMatchObject({ value: 5 });
  expect(cluster.ask(leader, { type: "banana" })).toMatchObject({ code: 10 });
  cluster.crash(leader);
  cluster.runUntil(() => cluster.leaders().length === 1);
  expect(cluster.ask(cluster.leaders()[0], { type: "read", key: "x" })).toMatchObject({ value: 5 });
  expect(cluster.breach).toBeNull();
});

test("a stable leader skips phase 1 and needs one round trip per command", () => {
  const { cluster, count, leader } = start();
  for (let value = 0; value < 10; value++) cluster.ask(leader, write(value));
  expect(count("prepare")).toBe(0);
  expect(count("accept")).toBe(20);
  expect(count("vote")).toBe(20);
});

test("exercise: a new leader fills the gap before a command that may have been chosen", () => {
  // Paxos Made Simple, section 3: two of the commands 135 to 140 reached no node.
  const { cluster, leader } = start();
  const [first, second] = cluster.nodes.filter((node) => node !== leader);
  const before = cluster.view(leader).chosen;
  const lost = before + 1;
  cluster.drops = ({ body }) => body.type === "accept" && body.slot === lost;
  cluster.begin(leader, write("lost"));
  const kept = cluster.begin(leader, { type: "write", key: "y", value: "kept" });
  cluster.runForMs(10);
  // The command is chosen but waits for the earlier slots.
  expect(kept.reply).toBeNull();
  cluster.crash(leader);
  cluster.drops = () => false;
  cluster.runUntil(() => cluster.leaders().length === 1);
  const next = cluster.leaders()[0];
  expect([first, second]).toContain(next);
  expect(cluster.ask(next, { type: "read", key: "y" })).toMatchObject({ value: "kept" });
  expect(cluster.ask(next, { type: "read", key: "x" })).toMatchObject({ code: 20 });
  expect(cluster.program(next).log.at(lost)).toEqual({ op: "noop" });
});

test("with flexible quorums, a new leader needs all nodes but one", () => {
  const { cluster, leader } = start({ quorums: "flexible" }, 5);
  const [first, ...others] = cluster.nodes.filter((node) => node !== leader);
  cluster.partition([leader, first], others);
  expect(cluster.ask(leader, write(1))).toMatchObject({ type: "write_ok" });
  cluster.runForMs(3_000);
  expect(cluster.leaders()).toEqual([leader]);
});

test("fast: a command sent to all nodes is chosen without a proposal from the leader", () => {
  const { cluster, count } = start({ fast: "true" }, 5);
  expect(askAll(cluster, 1, write(7))).toContainEqual(
    expect.objectContaining({ type: "write_ok" }),
  );
  expect(count("accept")).toBe(0);
  expect(count("vote")).toBe(4);
});

test("fast: the leader resolves a collision, and no command is lost", () => {
  const { cluster, count, leader } = start({ fast: "true" }, 5);
  const [a, b, ...others] = cluster.nodes;
  const replies = [];
  const printStatus = (client, nodes) => {
    for (const node of nodes)
      cluster.call(client, 1, node, { type: "write", key: client, value: 1 }, (it) =>
        replies.push(it),
      );
  };
  printStatus("c7", [a, b]);
  printStatus("c8", others);
  cluster.runForMs(1);
  printStatus("c8", [a, b]);
  printStatus("c7", others);
  cluster.runForMs(300);
  expect(count("accept")).toBeGreaterThan(0);
  expect(replies.filter(({ type }) => type === "write_ok")).toHaveLength(2);
  expect(cluster.view(leader).leader).toBe(true);
  expect(cluster.breach).toBeNull();
});

test("exercise: dueling proposers back off until one remains leader", () => {
  // Paxos Made Simple, section 2.4. Here a round trip takes longer than the longest timeout.
  const settings = { "election-timeout-ms": "100" };
  const cluster = new TestCluster({ system: paxosKv, nodeCount: 5, settings });
  cluster.shape({ latency: { kind: "constant", meanMs: 110 } });
  cluster.runForMs(5_000);
  const [leader] = cluster.leaders();
  cluster.runForMs(3_000);
  expect(cluster.leaders()).toEqual([leader]);
});
