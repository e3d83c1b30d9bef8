import { describe, expect, test } from "vitest";
import { assert } from "../../../harness/core/assert.ts";
import type { Body } from "../../../harness/node/message.ts";
import { TestEnv } from "../../kit/testing/test-env.ts";
import type { QuorumBug } from "./bugs.ts";
import type { Stamp } from "./stamps.ts";
import { quorumKv } from "./system.ts";

/** Starts a single node. The test acts as its peers. */
function startLoneNode(
  settings: Readonly<Record<string, string>>,
  bugs: readonly QuorumBug[] = [],
) {
  const env = new TestEnv("n1", ["n2", "n3"]);
  const node = quorumKv.nodes.create(env, { bugs: new Set(bugs), settings });
  node.onStart(new Map());
  env.finishSyncs();
  let lastId = 0;
  const request = (body: Body) => node.onRequest({ client: "c1", id: ++lastId, body });
  return { env, node, request };
}

interface Copy {
  readonly id: string;
  readonly state: { readonly stamp: Stamp };
}

/** The timestamp and the round ID of the write sent to n2. */
function sentToN2(env: TestEnv): { readonly id: string; readonly stamp: Stamp } {
  const copies = env.takeSent("replicate").filter(({ to }) => to === "n2");
  const [copy] = copies.map(({ body }) => body as unknown as Copy);
  assert(copy !== undefined, "nothing was sent to n2");
  return { id: copy.id, stamp: copy.state.stamp };
}

const WRITE = { type: "write", key: "x", value: 1 };

test("tutorial: a write goes to all home nodes and is acknowledged when w have synced it", () => {
  const { env, node, request } = startLoneNode({});
  env.nowMs = 1_000;
  request(WRITE);
  const { id, stamp } = sentToN2(env);
  expect(stamp).toEqual([1_000, 0, "n1.1"]);
  env.finishSyncs();
  expect(env.replies).toEqual([]);
  node.onMessage("n2", { type: "replicated", id, newest: null });
  expect(env.replies.map(({ body }) => body)).toEqual([{ type: "write_ok" }]);
});

describe("lww-hlc: an earlier write on a replica has a later timestamp", () => {
  const respondWithNewer = (bugs: readonly QuorumBug[]) => {
    const { env, node, request } = startLoneNode({}, bugs);
    env.nowMs = 1_000;
    request(WRITE);
    env.finishSyncs();
    const { id } = sentToN2(env);
    node.onMessage("n2", { type: "replicated", id, newest: [9_000, 3, "n3.1"] });
    return env;
  };
  test("the write is resent with a later timestamp", () => {
    const env = respondWithNewer([]);
    expect(env.replies).toEqual([]);
    expect(sentToN2(env).stamp).toEqual([9_000, 5, "n1.1"]);
  });
  test("clock-not-merged: the write is acknowledged and lost", () => {
    expect(respondWithNewer(["clock-not-merged"]).replies).toHaveLength(1);
  });
});

describe("abd", () => {
  test("a write reads a quorum's timestamps first and picks a higher one", () => {
    const { env, node, request } = startLoneNode({ conflict: "abd" });
    request(WRITE);
    const id = String(env.takeSent("fetch")[0]?.body.id);
    const state = { stamp: [41, 2, "n3.1"], value: 0 };
    node.onMessage("n2", { type: "fetched", id, state });
    expect(sentToN2(env).stamp).toEqual([42, 1, "n1.1"]);
  });

  /** n2 has a value that n1 lacks. */
  const readNewValue = (bugs: readonly QuorumBug[]) => {
    const { env, node, request } = startLoneNode({ conflict: "abd" }, bugs);
    request({ type: "read", key: "x" });
    const id = String(env.takeSent("fetch")[0]?.body.id);
    node.onMessage("n2", { type: "fetched", id, state: { stamp: [1, 1, "n3.1"], value: 5 } });
    return { env, node };
  };
  test("a read writes its result back to a quorum before replying", () => {
    const { env, node } = readNewValue([]);
    expect(env.replies).toEqual([]);
    const { id } = sentToN2(env);
    env.finishSyncs();
    node.onMessage("n2", { type: "replicated", id, newest: null });
    expect(env.replies.map(({ body }) => body)).toEqual([{ type: "read_ok", value: 5 }]);
  });
  test("no-write-back: the read replies immediately", () => {
    expect(readNewValue(["no-write-back"]).env.replies).toHaveLength(1);
  });
  test("first-reply-wins: the read returns the first reply", () => {
    const { env } = readNewValue(["first-reply-wins"]);
    expect(env.replies.map(({ body }) => body.code)).toEqual([20]);
  });
});

test("timestamps stay unique after a restart with the clock set back", () => {
  const { env, request } = startLoneNode({ conflict: "lww-wall" });
  env.nowMs = 1_000;
  request(WRITE);
  const before = sentToN2(env).stamp;
  const node = quorumKv.nodes.create(env, { bugs: new Set(), settings: { conflict: "lww-wall" } });
  node.onStart(env.files);
  env.finishSyncs();
  node.onRequest({ client: "c1", id: 1, body: WRITE });
  const after = sentToN2(env).stamp;
  expect([before, after]).toEqual([
    [1_000, 1, "n1.1"],
    [1_000, 1, "n1.2"],
  ]);
});

test("no request is coordinated before the boot number is durable", () => {
  const env = new TestEnv("n1", ["n2", "n3"]);
  const node = quorumKv.nodes.create(env, { bugs: new Set(), settings: {} });
  node.onStart(new Map());
  node.onRequest({ client: "c1", id: 1, body: WRITE });
  expect(env.replies.map(({ body }) => body.code)).toEqual([11]);
});

describe("dot-before-sync", () => {
  const sentBeforeSync = (bugs: readonly QuorumBug[]) => {
    const { env, request } = startLoneNode({ conflict: "siblings" }, bugs);
    request({ ...WRITE, context: null });
    return env.takeSent("replicate").length;
  };
  test("with the bug, a write is replicated before it is durable on the coordinator", () => {
    expect(sentBeforeSync(["dot-before-sync"])).toBe(2);
  });
  test("without the bug, replication waits for the sync", () => {
    expect(sentBeforeSync([])).toBe(0);
  });
});

describe("repair-writes-older", () => {
  /** A repair that was sent before a newer write arrived. */
  const readAfterLateRepair = (bugs: readonly QuorumBug[]) => {
    const { env, node } = startLoneNode({ conflict: "abd" }, bugs);
    const state = (count: number) => ({ stamp: [count, 1, "n3.1"], value: count });
    const copy = { id: "1.1", key: '"x"', fresh: true, hintFor: null };
    node.onMessage("n3", { type: "replicate", ...copy, state: state(2) });
    node.onMessage("n2", { type: "repair", entries: [{ key: '"x"', state: state(1) }] });
    node.onMessage("n3", { type: "fetch", id: "1.2", key: '"x"' });
    env.finishSyncs();
    return env.takeSent("fetched")[0]?.body.state;
  };
  test("with the bug, the older value overwrites the newer one", () => {
    expect(readAfterLateRepair(["repair-writes-older"])).toMatchObject({ value: 1 });
  });
  test("without the bug, the newer value is kept", () => {
    expect(readAfterLateRepair([])).toMatchObject({ value: 2 });
  });
});

describe("ack-before-sync", () => {
  const acknowledgedBeforeSync = (bugs: readonly QuorumBug[]) => {
    const { env, node } = startLoneNode({}, bugs);
    const state = { stamp: [1, 1, "n3.1"], value: 1 };
    const copy = { id: "1.1", key: '"x"', fresh: true, hintFor: null, state };
    node.onMessage("n3", { type: "replicate", ...copy });
    return env.takeSent("replicated").length;
  };
  test("with the bug, a replica acknowledges an unsynced write", () => {
    expect(acknowledgedBeforeSync(["ack-before-sync"])).toBe(1);
  });
  test("without the bug, the replica waits for its sync", () => {
    expect(acknowledgedBeforeSync([])).toBe(0);
  });
});
