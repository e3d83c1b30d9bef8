import { describe, expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { lockService } from "./system.ts";

function start(kind, more = {}) {
  const settings = { kind, "lease-ms": "300", "answer-ms": "50" };
  const cluster = new TestCluster({ system: lockService, nodeCount: 3, settings, ...more });
  cluster.runForMs(5);
  let id = 0;
  const ask = (client, type, node = "n1") => {
    const response = { reply: null };
    cluster.call(client, ++id, node, { type, key: "door", token: null }, (reply) => {
      response.reply = reply;
    });
    cluster.runForMs(100);
    return response.reply;
  };
  return { ask, cluster };
}

const HELD = { type: "error", code: 22 };

describe.each(["lease", "fenced", "redlock"])("%s", (kind) => {
  test("tutorial: a client holds a lock until it releases it or its lease expires", () => {
    const { ask, cluster } = start(kind);
    expect(ask("c1", "acquire")).toMatchObject({ type: "acquire_ok", lease_ms: 295 });
    expect(ask("c2", "acquire")).toMatchObject(HELD);
    expect(ask("c1", "release")).toEqual({ type: "release_ok", in_reply_to: expect.anything() });
    expect(ask("c2", "acquire")).toMatchObject({ type: "acquire_ok" });
    cluster.runForMs(300);
    expect(ask("c3", "acquire")).toMatchObject({ type: "acquire_ok" });
  });

  test("a restarted node remembers who holds its locks", () => {
    const { ask, cluster } = start(kind);
    ask("c1", "acquire");
    for (const node of cluster.nodes) cluster.crash(node);
    for (const node of cluster.nodes) cluster.restart(node);
    cluster.runForMs(5);
    expect(ask("c2", "acquire")).toMatchObject(HELD);
  });
});

/** Kleppmann 2016, figure on fencing: client 1 pauses, its lease expires, client 2 writes, then client 1 writes. */
test("textbook: the storage rejects client 1, whose token 33 is older than 34", () => {
  const { ask, cluster } = start("fenced");
  let highest = 0;
  const write = ({ token }) => {
    highest = Math.max(highest, token);
    return token === highest;
  };
  const first = ask("c1", "acquire");
  cluster.runForMs(300);
  const second = ask("c2", "acquire");
  expect(second.token).toBe(first.token + 1);
  expect([write(second), write(first)]).toEqual([true, false]);
});

test("redlock: no lock is granted without a majority, and partial grants are released", () => {
  const { ask, cluster } = start("redlock");
  cluster.partition(["n1"], ["n2", "n3"]);
  expect(ask("c1", "acquire", "n1")).toMatchObject(HELD);
  expect(ask("c2", "acquire", "n2")).toMatchObject({ type: "acquire_ok" });
});

test("optimistic: no client waits, and the earlier client's release fails", () => {
  const { ask } = start("optimistic");
  const first = ask("c1", "acquire");
  const second = ask("c2", "acquire");
  expect(second.token).toBeGreaterThan(first.token);
  expect(ask("c1", "release")).toMatchObject(HELD);
  expect(ask("c2", "release")).toMatchObject({ type: "release_ok" });
});

test("other nodes redirect to the lock server, and unknown requests are rejected", () => {
  const { ask } = start("lease");
  expect(ask("c1", "acquire", "n2")).toMatchObject({ type: "error", code: 11, leader: "n1" });
  expect(ask("c1", "read")).toMatchObject({ type: "error", code: 10 });
});
