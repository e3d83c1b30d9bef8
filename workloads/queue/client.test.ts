import { expect, test } from "vitest";
import { CallTimeout, NodeUnreachable, type Session } from "../../harness/client/client.ts";
import type { Invocation } from "../../harness/core/history/op.ts";
import type { Body } from "../../harness/node/message.ts";
import { openQueueClient } from "./client.ts";
import { Creations } from "./creations.ts";

type Answer = Body | Error;

/** A client of n1 in a two-node cluster that sends these replies in order. */
async function invoke(op: Partial<Invocation>, ...responses: readonly Answer[]) {
  const asked: string[] = [];
  const session: Session = {
    id: "c1",
    close() {},
    async call(node, body) {
      const response = responses[asked.length];
      asked.push(`${node} ${JSON.stringify(body)}`);
      if (response === undefined) throw new Error(`no answer prepared for ${node}`);
      if (response instanceof Error) throw response;
      return response;
    },
  };
  const options = { session, home: "n1", nodes: ["n1", "n2"], callTimeoutMs: 1_000 };
  const creations = new Creations();
  creations.elements.add(5).add(6);
  const client = openQueueClient(options, creations);
  const completion = await client.invoke({ process: 0, f: "dequeue", key: 1, value: null, ...op });
  return { completion, asked };
}

const enqueue = { f: "enqueue", value: 7 };
const list = (...elements: readonly number[]): Body => ({ type: "read_ok", value: elements });
const swapped: Body = { type: "cas_ok" };
const error = (code: number, more: Partial<Body> = {}): Body =>
  ({ type: "error", code, ...more }) as Body;

test("tutorial: operations read a list and update it with cas", async () => {
  const put = await invoke(enqueue, list(5, 6), swapped);
  expect(put.asked).toEqual([
    'n1 {"type":"read","key":1}',
    'n1 {"type":"cas","key":1,"from":[5,6],"to":[5,6,7]}',
  ]);
  expect(put.completion).toEqual({ type: "ok", node: "n1" });

  const taken = await invoke({}, list(5, 6), swapped);
  expect(taken.asked[1]).toBe('n1 {"type":"cas","key":1,"from":[5,6],"to":[6]}');
  expect(taken.completion).toEqual({ type: "ok", value: 5, node: "n1" });

  const nothing = await invoke({}, list());
  expect(nothing.completion).toEqual({ type: "ok", value: null, node: "n1" });
});

test("a key that does not exist is an empty queue, and is created", async () => {
  const put = await invoke(enqueue, error(20), swapped);
  expect(put.asked[1]).toBe(
    'n1 {"type":"cas","key":1,"from":[],"to":[7],"create_if_not_exists":true}',
  );
  expect((await invoke({}, error(20))).completion).toMatchObject({ type: "ok", value: null });
});

test("if cas cannot create keys, the empty list is written once", async () => {
  const put = await invoke(enqueue, error(20), error(20), { type: "write_ok" }, list(), swapped);
  expect(put.asked.slice(2)).toEqual([
    'n1 {"type":"write","key":1,"value":[]}',
    'n1 {"type":"read","key":1}',
    'n1 {"type":"cas","key":1,"from":[],"to":[7]}',
  ]);
  expect(put.completion).toEqual({ type: "ok", node: "n1" });

  const refused = await invoke(enqueue, error(20), error(20), error(11));
  expect(refused.completion.type).toBe("fail");
  // The first write may still take effect, and a second one could erase elements.
  const open = new CallTimeout("n1", "write", 1);
  const notYet = [error(20), error(20)];
  const unknown = await invoke(enqueue, ...notYet, open, ...Array(4).fill(notYet).flat());
  expect(unknown.asked.filter((text) => text.includes("write"))).toHaveLength(1);
  expect(unknown.completion.type).toBe("fail");
});

test("a conflict is retried, up to five attempts", async () => {
  const again = await invoke({}, list(5), error(22), list(6), swapped);
  expect(again.completion).toMatchObject({ type: "ok", value: 6 });
  const never = Array.from({ length: 6 }, () => [list(5), error(22)]).flat();
  const given = await invoke(enqueue, ...never);
  expect(given.asked).toHaveLength(10);
  expect(given.completion).toMatchObject({
    type: "fail",
    error: ["precondition-failed", expect.any(String)],
  });
});

test("the client follows a redirect to the leader, and remembers it", async () => {
  const { asked, completion } = await invoke(enqueue, error(11, { leader: "n2" }), list(), swapped);
  expect(asked.map((text) => text.slice(0, 2))).toEqual(["n1", "n2", "n2"]);
  expect(completion).toEqual({ type: "ok", node: "n2" });
});

test.each([
  ["a read that timed out changed nothing", enqueue, [new CallTimeout("n1", "read", 1)], "fail"],
  ["a cas that timed out stays open", enqueue, [list(), new CallTimeout("n1", "cas", 1)], "info"],
  ["a cas that never left fails", enqueue, [list(), new NodeUnreachable("n1", "down")], "fail"],
  ["a refusal is definite", {}, [list(5), error(11)], "fail"],
  ["a crash leaves it open", {}, [list(5), error(13)], "info"],
  ["an answer that makes no sense leaves it open", enqueue, [list(), { type: "banana" }], "info"],
  ["a read that gives no list says nothing", {}, [{ type: "read_ok", value: 5 }], "fail"],
] as const)("%s", async (_, op, responses, type) => {
  expect((await invoke(op, ...(responses as readonly Answer[]))).completion.type).toBe(type);
});

test("an indeterminate dequeue records its element, and an enqueue does not", async () => {
  const timeout = new CallTimeout("n1", "cas", 1);
  expect((await invoke({}, list(5, 6), timeout)).completion).toMatchObject({
    type: "info",
    observed: 5,
  });
  expect((await invoke(enqueue, list(5), timeout)).completion).not.toHaveProperty("observed");
  expect((await invoke({}, list(5), error(11))).completion).not.toHaveProperty("observed");
});
