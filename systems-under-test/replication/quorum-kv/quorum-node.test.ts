import { describe, expect, test } from "vitest";
import { startQuorumCluster } from "./testing/quorum-cluster.ts";

test("tutorial: any node accepts a write, and any node can read it", () => {
  const { read, write } = startQuorumCluster({ nodeCount: 5 });
  expect(read("n4")).toMatchObject({ type: "error", code: 20 });
  expect(write("n1", "first")).toEqual({ type: "write_ok", in_reply_to: expect.any(Number) });
  expect(read("n5")).toMatchObject({ type: "read_ok", value: "first" });
});

test("acknowledged writes survive a power loss on all nodes", () => {
  const { crashAll, read, write } = startQuorumCluster();
  write("n1", 1);
  crashAll();
  expect(read("n2")).toMatchObject({ value: 1 });
});

test("a minority can neither read nor write, and only the read fails definitely", () => {
  const { connect, read, write } = startQuorumCluster();
  write("n1", 1);
  connect(["n1"], ["n2", "n3"]);
  expect(read("n1")).toMatchObject({ type: "error", code: 11 });
  expect(write("n1", 2)).toMatchObject({ type: "error", code: 0 });
  expect(write("n2", 3)).toMatchObject({ type: "write_ok" });
});

test("with r=1 and w=1, both sides of a partition stay available and a read is stale", () => {
  const { connect, read, write } = startQuorumCluster({ settings: { r: "1", w: "1" } });
  write("n1", 1);
  connect(["n1"], ["n2", "n3"]);
  expect(write("n2", 2)).toMatchObject({ type: "write_ok" });
  expect(read("n1")).toMatchObject({ value: 1 });
});

test("a deleted key is absent and can be written again", () => {
  const { ask, read, write } = startQuorumCluster();
  write("n1", 1);
  expect(ask("n2", { type: "delete", key: "x" })).toMatchObject({ type: "delete_ok" });
  expect(read("n3")).toMatchObject({ type: "error", code: 20 });
  write("n1", 2);
  expect(read("n3")).toMatchObject({ value: 2 });
});

test("a tombstone is collected once all replicas have it and it is old enough", () => {
  const { ask, cluster, write } = startQuorumCluster({ settings: { "tombstone-ms": "1000" } });
  write("n1", 1);
  ask("n2", { type: "delete", key: "x" });
  const keys = () => cluster.nodes.map((node) => cluster.view(node)?.keys);
  cluster.runForMs(500);
  expect(keys()).toEqual([1, 1, 1]);
  cluster.runForMs(3_000);
  expect(keys()).toEqual([0, 0, 0]);
});

test("invalid requests are rejected, and a duplicate is not executed again", () => {
  const { ask, cluster } = startQuorumCluster();
  expect(ask("n1", { type: "cas", key: "x", from: 1, to: 2 })).toMatchObject({ code: 10 });
  expect(ask("n1", { type: "write", key: "x" })).toMatchObject({ code: 12 });
  let responses = 0;
  for (let copy = 0; copy < 2; copy++)
    cluster.call("c7", 1, "n1", { type: "write", key: "x", value: 1 }, () => responses++);
  cluster.runForMs(50);
  expect(responses).toBe(1);
});

describe("a stale replica is repaired", () => {
  /** n3 misses a write and is then read in isolation. */
  const isRepaired = (
    settings: Readonly<Record<string, string>>,
    meanwhile: (node: string) => void,
  ) => {
    const started = startQuorumCluster({ settings: { r: "1", w: "2", ...settings } });
    started.write("n1", "old");
    started.connect(["n1", "n2"], ["n3"]);
    started.write("n1", "new");
    started.cluster.heal();
    meanwhile("n1");
    started.cluster.runForMs(1_500);
    started.connect(["n1", "n2"], ["n3"]);
    return started.read("n3")?.value === "new";
  };
  test("not without a repair mechanism", () => {
    // The coordinator retries the write to n3 until its timeout, which is 1 ms here.
    expect(isRepaired({ "request-timeout-ms": "100" }, () => {})).toBe(false);
  });
  test("by anti-entropy", () => {
    expect(isRepaired({ "request-timeout-ms": "100", "anti-entropy-ms": "200" }, () => {})).toBe(
      true,
    );
  });
  test("by a hint", () => {
    expect(isRepaired({ "request-timeout-ms": "100", "hint-ms": "200" }, () => {})).toBe(true);
  });
});

test("sloppy: fallback nodes accept writes and hand them off later", () => {
  const settings = { r: "1", w: "2", sloppy: "true", "hint-ms": "100" };
  const { cluster, connect, read, write } = startQuorumCluster({ nodeCount: 5, settings });
  // At most two of the reachable nodes are home nodes, and two nodes acknowledge.
  connect(["n1", "n2"], ["n3", "n4", "n5"]);
  expect(write("n1", "kept")).toMatchObject({ type: "write_ok" });
  cluster.heal();
  cluster.runForMs(2_000);
  for (const node of cluster.nodes) expect(read(node)).toMatchObject({ value: "kept" });
  expect(cluster.nodes.map((node) => cluster.view(node)?.hints)).toEqual([0, 0, 0, 0, 0]);
});

test("siblings: blind writes remain siblings until a write has seen them", () => {
  const { read, write } = startQuorumCluster({ settings: { conflict: "siblings" } });
  write("n1", "milk", { context: null });
  write("n2", "flour", { context: null });
  const seen = read("n3");
  expect(seen?.values).toEqual(["milk", "flour"]);
  write("n3", "both", { context: seen?.context ?? null });
  expect(read("n1")?.values).toEqual(["both"]);
});

test("counters and sets merge the adds from both sides of a partition", () => {
  const settings = { value: "pn-counter", r: "1", w: "1", "anti-entropy-ms": "100" };
  const { ask, cluster, connect, read } = startQuorumCluster({ settings });
  connect(["n1"], ["n2", "n3"]);
  ask("n1", { type: "add", key: "x", delta: 5 });
  ask("n2", { type: "add", key: "x", delta: -2 });
  cluster.heal();
  cluster.runForMs(1_000);
  for (const node of cluster.nodes) expect(read(node)).toMatchObject({ value: 3 });
});

describe("members", () => {
  const settings = { n: "2", r: "1", w: "2", "hint-ms": "100", "initial-members": "3" };
  test("can be added and removed, and removed members hand off their keys", () => {
    const { ask, cluster, read } = startQuorumCluster({ nodeCount: 5, settings });
    for (let key = 0; key < 10; key++) ask("n1", { type: "write", key, value: key });
    const change = { type: "quorum.change", add: ["n4", "n5"], remove: ["n1", "n2", "n3"] };
    expect(ask("n2", change)).toMatchObject({ members: ["n4", "n5"] });
    cluster.runForMs(3_000);
    expect(cluster.view("n1")).toMatchObject({ role: "outside", members: ["n4", "n5"], epoch: 1 });
    for (let key = 0; key < 10; key++)
      expect(ask("n1", { type: "read", key })).toMatchObject({ value: key });
    expect(read("n4")).toMatchObject({ code: 20 });
  });
  test("must be nodes of the cluster, and at least one must remain", () => {
    const { ask } = startQuorumCluster({ settings });
    expect(ask("n1", { type: "quorum.change", add: ["n9"] })).toMatchObject({ code: 12 });
    const all = { type: "quorum.change", remove: ["n1", "n2", "n3"] };
    expect(ask("n1", all)).toMatchObject({ code: 12, text: "no member would be left" });
    expect(ask("n1", { type: "quorum.members" })).toMatchObject({
      members: ["n1", "n2", "n3"],
      epoch: 0,
    });
  });
});
