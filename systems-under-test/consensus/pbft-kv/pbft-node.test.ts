import { expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { sizesOf } from "./shared.ts";
import { pbftKv } from "./system.ts";

const start = (settings = {}, nodeCount = 4) =>
  new TestCluster({ system: pbftKv, nodeCount, settings });

let lastId = 0;

/** Each node's reply. */
function askAll(cluster, body, forMs = 200) {
  const responses = new Map();
  const id = ++lastId;
  for (const node of cluster.nodes)
    cluster.call("c1", id, node, body, (reply) => responses.set(responses.size, reply));
  cluster.runForMs(forMs);
  return [...responses.values()];
}

const write = (value) => ({ type: "write", key: "x", value });
const READ = { type: "read", key: "x" };

test("tutorial: every node replies, and the client counts matching replies", () => {
  const cluster = start();
  expect(askAll(cluster, write(5))).toHaveLength(4);
  expect(askAll(cluster, READ)).toMatchObject(Array(4).fill({ type: "read_ok", value: 5 }));
  expect(cluster.leaders()).toEqual(["n1"]);
  expect(cluster.breach).toBeNull();
});

test("exercise: cluster size and quorum intersection for f Byzantine nodes", () => {
  for (let nodeCount = 1; nodeCount <= 13; nodeCount++) {
    const { quorum, witnesses } = sizesOf(nodeCount, { liars: "tolerated" });
    const faulty = Math.floor((nodeCount - 1) / 3);
    expect(witnesses).toBe(faulty + 1);
    expect(2 * quorum - nodeCount).toBeGreaterThan(faulty);
    expect(quorum).toBeLessThanOrEqual(nodeCount - faulty);
  }
  expect(sizesOf(4, { liars: "tolerated" })).toEqual({ quorum: 3, witnesses: 2 });
  expect(sizesOf(4, { liars: "none" })).toEqual({ quorum: 3, witnesses: 1 });
});

test("a crashed primary is replaced, and the requests that it ordered are kept", () => {
  const cluster = start();
  askAll(cluster, write(5));
  cluster.crash("n1");
  const responses = askAll(cluster, READ, 3_000);
  expect(responses).toMatchObject(Array(3).fill({ type: "read_ok", value: 5 }));
  expect(cluster.leaders()).toEqual(["n2"]);
  expect(cluster.breach).toBeNull();
});

test("nodes take checkpoints, and a lagging node installs one that a quorum has signed", () => {
  const cluster = start({ "checkpoint-every": "4" });
  cluster.crash("n4");
  for (let value = 0; value < 10; value++) askAll(cluster, write(value));
  expect(cluster.view("n1")).toMatchObject({ executed: 10, stable: 8 });
  cluster.restart("n4");
  cluster.runUntil(() => cluster.view("n4").executed === 10);
  expect(cluster.view("n4").stable).toBe(8);
  expect(cluster.breach).toBeNull();
});

test("exercise: when a primary equivocates, neither proposal is prepared", () => {
  // Castro and Liskov 1999, section 4.2: a backup accepts one proposal, and 2f + 1 nodes must accept the same one.
  const cluster = start();
  cluster.drops = ({ body, dest, src }) =>
    src === "n1" && body.type === "pre_prepare" && dest !== "n2";
  expect(askAll(cluster, write(5), 100)).toEqual([]);
  cluster.runForMs(3_000);
  cluster.drops = () => false;
  expect(cluster.leaders()).toEqual(["n2"]);
  expect(askAll(cluster, READ)).toMatchObject(Array(4).fill({ value: 5 }));
});

test("a primary that loses power at a checkpoint does not reuse a sequence number", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const settings = { "checkpoint-every": "2" };
    const cluster = new TestCluster({ system: pbftKv, nodeCount: 4, settings, seed });
    const proposed = new Map();
    cluster.drops = ({ body: { batch, seq, type, view } }) => {
      if (type !== "pre_prepare") return false;
      const place = `${view}/${seq}`;
      proposed.set(place, (proposed.get(place) ?? new Set()).add(JSON.stringify(batch)));
      return false;
    };
    askAll(cluster, write(1));
    askAll(cluster, write(2), 0);
    cluster.runUntil(() => cluster.view("n1").stable === 2);
    cluster.crash("n1");
    cluster.restart("n1");
    askAll(cluster, write(3));
    expect([...proposed.values()].map(({ size }) => size)).toEqual([...proposed].map(() => 1));
  }
});
