import { expect, test } from "vitest";
import { appendEntries, elect, noops, startLoneNode } from "./testing/lone-node.ts";

const WRITE = { client: "c1", id: 7, body: { type: "write", key: "x", value: 1 } };

/** A leader of term 1 with `WRITE` at index 2, uncommitted. */
function leaderWithWrite() {
  const lone = startLoneNode();
  elect(lone);
  lone.node.onRequest(WRITE);
  lone.env.finishSyncs();
  const [, write] = lone.node.entries();
  if (!write) throw new Error("the write is not in the log");
  return { ...lone, write };
}

test("tutorial: a write is answered with the store's result once it commits", () => {
  const { env, node } = leaderWithWrite();
  expect(env.replies).toEqual([]);
  for (const from of ["n2", "n3"]) {
    node.onMessage(from, { type: "append_entries_ok", term: 1, matchIndex: 2, round: 0 });
  }
  expect(env.replies).toEqual([{ request: WRITE, body: { type: "write_ok" } }]);
});

test("stepping down sends no reply, because the next leader can still commit the entry", () => {
  const { env, node } = leaderWithWrite();
  node.onMessage("n2", appendEntries(2, { index: 2, term: 1 }, noops([2], 3)));
  expect(env.replies).toEqual([]);
  node.onMessage("n2", appendEntries(2, { index: 3, term: 2 }, [], 3));
  expect(env.replies).toEqual([{ request: WRITE, body: { type: "write_ok" } }]);
});

test("truncation sends no reply, because a node that still has the entry can commit it", () => {
  const { env, node, write } = leaderWithWrite();
  node.onMessage("n5", appendEntries(2, { index: 1, term: 1 }, noops([2], 2)));
  expect(node.entries()).not.toContain(write);
  expect(env.replies).toEqual([]);
  node.onMessage("n2", appendEntries(3, { index: 1, term: 1 }, [write, ...noops([3], 3)], 3));
  expect(env.replies).toEqual([{ request: WRITE, body: { type: "write_ok" } }]);
});

test("a write fails definitely once another entry commits at its index", () => {
  const { env, node } = leaderWithWrite();
  node.onMessage("n5", appendEntries(2, { index: 1, term: 1 }, noops([2], 2)));
  expect(env.replies).toEqual([]);
  node.onMessage("n5", appendEntries(2, { index: 2, term: 2 }, [], 2));
  expect(env.replies).toMatchObject([{ request: WRITE, body: { type: "error", code: 11 } }]);
});

test("a duplicate of a pending request gets no reply that could be wrong for the original", () => {
  const { env, node } = leaderWithWrite();
  node.onRequest(WRITE);
  expect(node.entries()).toHaveLength(2);
  node.onMessage("n2", appendEntries(2, { index: 2, term: 1 }, []));
  node.onRequest(WRITE);
  expect(env.replies).toEqual([]);
  node.onRequest({ ...WRITE, id: 8 });
  expect(env.replies[0]?.body).toMatchObject({ type: "error", code: 11, leader: "n2" });
});
