import { describe, expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { coordination } from "./system.ts";

function start(more = {}) {
  const cluster = new TestCluster({ system: coordination, nodeCount: 3, ...more });
  const isServing = () => cluster.nodes.every((node) => cluster.view(node)?.role !== "looking");
  cluster.runUntil(isServing);
  return { ask: (type, more, node = "n1") => cluster.ask(node, { type, ...more }), cluster };
}

test("tutorial: znodes form a tree, and each has data and a version", () => {
  const { ask } = start();
  expect(ask("create", { path: "/app", data: "blue" })).toMatchObject({ path: "/app" });
  expect(ask("get", { path: "/app" }, "n2")).toMatchObject({ data: "blue", version: 0 });
  expect(ask("set", { path: "/app", data: "red", version: 0 })).toMatchObject({ version: 1 });
  expect(ask("set", { path: "/app", data: "green", version: 0 })).toMatchObject({ code: 22 });
  expect(ask("create", { path: "/app/task-", sequential: true }).path).toBe("/app/task-0000000000");
  expect(ask("create", { path: "/app/task-", sequential: true }).path).toBe("/app/task-0000000001");
  expect(ask("delete", { path: "/app" })).toMatchObject({ code: 22 });
  expect(ask("delete", { path: "/app/task-0000000000" })).toMatchObject({ type: "delete_ok" });
  expect(ask("children", { path: "/app" }).children).toEqual(["/app/task-0000000001"]);
  expect(ask("create", { path: "/none/there" })).toMatchObject({ code: 20 });
});

test("an ephemeral znode is deleted when its session expires", () => {
  const { ask, cluster } = start();
  const { session } = ask("connect");
  ask("create", { path: "/here", ephemeral: true, session });
  for (let i = 0; i < 4; i++) {
    cluster.runForMs(500);
    expect(ask("get", { path: "/here", session }).type).toBe("get_ok");
  }
  cluster.runForMs(1_500);
  expect(ask("get", { path: "/here" })).toMatchObject({ code: 20 });
  expect(ask("create", { path: "/here", ephemeral: true, session })).toMatchObject({ code: 22 });
});

test("a multi request is atomic", () => {
  const { ask } = start();
  ask("create", { path: "/a", data: 1 });
  const set = (path, data) => ({ op: "set", path, data });
  expect(ask("multi", { operations: [set("/a", 2), set("/b", 2)] })).toMatchObject({ code: 20 });
  expect(ask("get", { path: "/a" }).data).toBe(1);
  const both = [set("/a", 2), { op: "create", path: "/b", data: 2 }];
  expect(ask("multi", { operations: both }).outcomes).toHaveLength(2);
  expect(ask("get", { path: "/b" }).data).toBe(2);
});

test("old changes are compacted into a snapshot, which a lagging node receives", () => {
  const { ask, cluster } = start({ settings: { "snapshot-every": "5" } });
  const { session } = ask("connect");
  ask("create", { path: "/here", ephemeral: true, session });
  const away = cluster.nodes.find((node) => !cluster.view(node).leader);
  const [leader] = cluster.leaders();
  cluster.crash(away);
  for (let value = 0; value < 12; value++) ask("write", { key: "x", value }, leader);
  cluster.restart(away);
  cluster.runUntil(() => cluster.view(away).role === "follower");
  expect(ask("read", { key: "x" }, away)).toMatchObject({ value: 11 });
  expect(ask("get", { path: "/here" }, away).type).toBe("get_ok");
  for (const node of cluster.nodes) cluster.crash(node);
  for (const node of cluster.nodes) cluster.restart(node);
  cluster.runUntil(() => cluster.leaders().length > 0);
  expect(ask("read", { key: "x" }, cluster.leaders()[0])).toMatchObject({ value: 11 });
  expect(cluster.breach).toBeNull();
});

test("invalid requests are rejected", () => {
  const { ask } = start();
  expect(ask("txn")).toMatchObject({ code: 10 });
  expect(ask("get")).toMatchObject({ code: 12, text: expect.stringContaining("path") });
  expect(ask("create", { path: "no/slash" })).toMatchObject({ code: 12 });
});

describe("textbook exercises", () => {
  // Hunt et al. 2010, section 2.3: a client must not mistake a partly updated configuration for a complete one.
  test("a client that watches 'ready' is notified before it sees any part of the change", () => {
    const { ask } = start();
    ask("create", { path: "/ready" });
    ask("create", { path: "/part", data: "old" });
    expect(ask("get", { path: "/ready", watch: true }).changed).toBeUndefined();
    ask("delete", { path: "/ready" }, "n2");
    ask("set", { path: "/part", data: "new" }, "n2");
    ask("sync");
    // The reply to sync already carried the notification, because it came after the change.
    expect(ask("get", { path: "/part" })).toMatchObject({ data: "new" });
  });

  // Junqueira et al. 2011, section 3: a change is delivered only after everything that its leader delivered earlier.
  test("a change that only the old leader has is discarded when that node rejoins", () => {
    const { cluster } = start();
    const [old] = cluster.leaders();
    const others = cluster.nodes.filter((node) => node !== old);
    cluster.partition([old], others);
    const lost = cluster.begin(old, { type: "write", key: "x", value: "lost" });
    cluster.runUntil(() => others.some((node) => cluster.view(node).leader));
    const next = others.find((node) => cluster.view(node).leader);
    cluster.runForMs(200);
    const kept = { type: "write", key: "x", value: "kept" };
    expect(cluster.ask(next, kept)).toMatchObject({ type: "write_ok" });
    cluster.heal();
    cluster.runUntil(() => cluster.view(old).role === "follower");
    cluster.runForMs(100);
    expect(cluster.ask(old, { type: "read", key: "x" })).toMatchObject({ value: "kept" });
    expect([lost.reply, cluster.breach]).toEqual([null, null]);
  });

  test("a read can be stale, and is current after a sync", () => {
    const { ask, cluster } = start();
    const [leader] = cluster.leaders();
    const reader = cluster.nodes.find((node) => node !== leader);
    ask("write", { key: "x", value: 1 }, leader);
    cluster.runForMs(100);
    cluster.cut(leader, reader);
    ask("write", { key: "x", value: 2 }, leader);
    expect(ask("read", { key: "x" }, reader)).toMatchObject({ value: 1 });
    const { seen } = ask("read", { key: "x" }, leader);
    expect(ask("read", { key: "x", seen }, reader)).toMatchObject({ code: 11 });
    cluster.heal();
    cluster.runUntil(() => ask("sync", {}, reader)?.type === "sync_ok");
    expect(ask("read", { key: "x" }, reader)).toMatchObject({ value: 2 });
  });
});
