import { expect, test } from "vitest";
import {
  appendEntries,
  elect,
  noops,
  restartLoneNode,
  startLoneNode,
} from "./testing/lone-node.ts";

const START = { index: 0, term: 0 };

test("tutorial: a follower appends entries, syncs them, and only then acknowledges", () => {
  const { env, node } = startLoneNode();
  node.onMessage("n2", appendEntries(1, START, noops([1, 1])));
  expect(env.takeSent("append_entries_ok")).toEqual([]);
  env.finishSyncs();
  const ok = { type: "append_entries_ok", term: 1, matchIndex: 2, round: 0 };
  expect(env.takeSent("append_entries_ok")).toEqual([{ to: "n2", body: ok }]);
  expect(env.files.get("log")).toEqual(noops([1, 1]));
});

test("a heartbeat is acknowledged immediately, but only up to the durable index", () => {
  const { env, node } = startLoneNode();
  node.onMessage("n2", appendEntries(1, START, noops([1, 1])));
  node.onMessage("n2", appendEntries(1, { index: 2, term: 1 }, []));
  expect(env.takeSent("append_entries_ok")[0]?.body.matchIndex).toBe(0);
  env.finishSyncs();
  node.onMessage("n2", appendEntries(1, { index: 2, term: 1 }, []));
  expect(env.takeSent("append_entries_ok").at(-1)?.body.matchIndex).toBe(2);
});

test("entries that a later leader truncated before their sync are never acknowledged", () => {
  const { env, node } = startLoneNode();
  node.onMessage("n2", appendEntries(1, START, noops([1, 1])));
  node.onMessage("n3", appendEntries(2, START, noops([2])));
  env.finishSyncs();
  const responses = env.takeSent("append_entries_ok");
  expect(responses.map(({ to, body }) => [to, body.term, body.matchIndex])).toEqual([["n3", 2, 1]]);
  expect(restartLoneNode("n1", env.files).node.entries()).toEqual(noops([2]));
});

test("a delayed duplicate does not truncate later entries", () => {
  const { env, node } = startLoneNode();
  node.onMessage("n2", appendEntries(1, START, noops([1, 1, 1])));
  node.onMessage("n2", appendEntries(1, START, noops([1])));
  env.finishSyncs();
  expect(node.inspect().lastIndex).toBe(3);
});

test("a follower commits only as far as its log is known to match", () => {
  const { node } = startLoneNode({ terms: [1, 1, 1] });
  node.onMessage("n2", appendEntries(2, { index: 1, term: 1 }, [], 3));
  expect(node.inspect().commitIndex).toBe(1);
});

test("a node crashes rather than truncate committed entries", () => {
  const { node } = startLoneNode({ terms: [1, 1] });
  node.onMessage("n2", appendEntries(2, { index: 2, term: 1 }, [], 2));
  expect(() => node.onMessage("n2", appendEntries(2, START, noops([2])))).toThrow("are committed");
});

test("the leader backtracks and sends a follower its missing entries", () => {
  const lone = startLoneNode({ terms: [1, 1, 2] });
  const { env, node } = lone;
  elect(lone);
  env.takeSent("");
  const term = Number(node.inspect().term);
  const rejected = { prevIndex: 3, hintIndex: 1, hintTerm: 1, round: 0 };
  node.onMessage("n4", { type: "append_entries_rejected", term, ...rejected });
  const [response, ...more] = env.takeSent("append_entries");
  expect(more).toEqual([]);
  expect(response).toMatchObject({ to: "n4", body: { prevIndex: 1, entries: { length: 3 } } });
});

test("a stale rejection is ignored", () => {
  const lone = startLoneNode({ terms: [1, 1, 2] });
  const { env, node } = lone;
  elect(lone);
  const term = Number(node.inspect().term);
  node.onMessage("n4", { type: "append_entries_ok", term, matchIndex: 4, round: 0 });
  env.takeSent("");
  const rejected = { prevIndex: 3, hintIndex: 1, hintTerm: 1, round: 0 };
  node.onMessage("n4", { type: "append_entries_rejected", term, ...rejected });
  expect(env.takeSent("append_entries")).toEqual([]);
});

test.each([
  { type: "append_entries", term: "two" },
  { type: "append_entries_ok", term: 1 },
  { type: "request_vote", term: -1, lastIndex: 0, lastTerm: 0 },
  { type: "gossip" },
  appendEntries(1, START, [{ index: 5, term: 1, command: { op: "noop" } }]),
  appendEntries(1, START, noops([2])),
])("a garbled message changes nothing: %j", (body) => {
  const { env, node } = startLoneNode();
  const before = node.inspect();
  node.onMessage("n2", body);
  env.finishSyncs();
  expect(node.inspect()).toEqual(before);
  expect(env.sent).toEqual([]);
});

test("a leader ignores responses beyond its log or its current round", () => {
  const lone = startLoneNode();
  const { node } = lone;
  elect(lone);
  for (const from of ["n2", "n3"]) {
    node.onMessage(from, { type: "append_entries_ok", term: 1, matchIndex: 99, round: 0 });
    node.onMessage(from, { type: "append_entries_ok", term: 1, matchIndex: 1, round: 99 });
  }
  expect(node.inspect().commitIndex).toBe(0);
});
