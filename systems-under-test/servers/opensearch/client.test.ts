import { afterEach, expect, test, vi } from "vitest";
import { OpensearchClient } from "./client.ts";

const client = new OpensearchClient({ name: "n1", url: "http://127.0.0.1" });
const found = (text) => ({ found: true, _seq_no: 7, _primary_term: 2, _source: { text } });
const CONFLICT = { error: { type: "version_conflict_engine_exception" } };
const UNAVAILABLE = { error: { type: "no_shard_available_action_exception" } };

afterEach(() => vi.unstubAllGlobals());

/** Returns the bodies of the requests. */
function respondWith(replies) {
  const bodies = [];
  vi.stubGlobal("fetch", async (_, { body }) => {
    return Response.json(replies[bodies.push(JSON.parse(body)) - 1]);
  });
  return bodies;
}

test.each([
  ["cas", "a failed read", [UNAVAILABLE], "fail"],
  ["cas", "a conflict", [found("1"), CONFLICT], "info"],
  ["add", "a failed read", [UNAVAILABLE], "fail"],
  ["add", "a conflict and a failed read", [found("[]"), CONFLICT, UNAVAILABLE], "info"],
])("the outcome of %s after %s", async (method, _, replies, outcome) => {
  respondWith(replies);
  expect(await client[method]("k", 1, 2).catch((it) => (it.definite ? "fail" : "info"))).toBe(
    outcome,
  );
});

test("an add that conflicts with its own first attempt adds its element once", async () => {
  const bodies = respondWith([found("[1]"), CONFLICT, found("[1,2]"), {}]);
  await client.add("k", 2);
  expect(bodies[3]).toEqual({ text: "[1,2]" });
});

const state = (version) => ({ version, routing_table: { indices: { t: {} } } });
const refreshed = (successful, failed) => [state(5), state(5), { _shards: { successful, failed } }];

test.each([
  ["an old cluster state", [state(5), state(4)]],
  ["failed on 1", refreshed(1, 1)],
  ["succeeded on 0", refreshed(0, 0)],
])("a scan that could be stale fails: %s", async (message, replies) => {
  respondWith(replies);
  await expect(client.rows([{ table: "t", type: "scan", index: true }])).rejects.toThrow(message);
});
