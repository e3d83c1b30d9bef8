import { expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { raftKv } from "./system.ts";

function startCluster() {
  const cluster = new TestCluster({ system: raftKv, nodeCount: 3, seed: 7 });
  cluster.runUntil(() => cluster.leaders().length === 1);
  const [leader] = cluster.leaders();
  const to = cluster.nodes.find((node) => node !== leader);
  return { cluster, leader, to };
}

test("tutorial: leadership moves to the target within an election timeout", () => {
  const { cluster, leader, to } = startCluster();
  const response = cluster.begin(leader, { type: "raft.transfer", to });
  cluster.runForMs(100);
  expect(response.reply).toEqual(expect.objectContaining({ type: "raft.transfer_ok", leader: to }));
  expect(cluster.leaders()).toEqual([to]);
});

test("writes are rejected during a transfer, and the leader resumes after a failed one", () => {
  const { cluster, leader, to } = startCluster();
  cluster.drops = ({ body }) => body.type === "timeout_now";
  const transfer = cluster.begin(leader, { type: "raft.transfer", to });
  cluster.runForMs(100);
  const meanwhile = cluster.begin(leader, { type: "write", key: "x", value: 1 });
  cluster.runForMs(100);
  expect(meanwhile.reply).toMatchObject({ type: "error", code: 11 });
  cluster.runForMs(300);
  expect(transfer.reply).toMatchObject({ type: "error", code: 0 });
  const after = cluster.begin(leader, { type: "write", key: "x", value: 1 });
  cluster.runForMs(100);
  expect(after.reply).toMatchObject({ type: "write_ok" });
});

test("a transfer to a non-member is rejected", () => {
  const { cluster, leader } = startCluster();
  const stranger = cluster.begin(leader, { type: "raft.transfer", to: "n9" });
  const self = cluster.begin(leader, { type: "raft.transfer", to: leader });
  cluster.runForMs(10);
  expect(stranger.reply).toMatchObject({ code: 12, text: "n9 is not a voting member" });
  expect(self.reply).toMatchObject({ type: "raft.transfer_ok" });
});
