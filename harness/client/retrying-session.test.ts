import { expect, test } from "vitest";
import type { Clock } from "../core/time/clock.ts";
import type { Body } from "../node/message.ts";
import { CallTimeout, NodeUnreachable, type Session } from "./client.ts";
import { retryingSession } from "./retrying-session.ts";

type Answer = Body | Error;

/** A clock that advances instantly. */
const clock: Clock = {
  now: () => 0,
  schedule: (_, run) => {
    queueMicrotask(run);
    return () => {};
  },
};
const silence = new CallTimeout("n1", "write", 200);
const refused: Body = { type: "error", code: 11 };

/** Calls n1 of three nodes that respond in the given order, and records each attempt's node and ID. */
function call(...responses: readonly Answer[]) {
  return callWith({}, ...responses);
}

async function callWith(more: { readonly repeats?: boolean }, ...responses: readonly Answer[]) {
  const asked: string[] = [];
  const session: Session = {
    id: "c1",
    close() {},
    async call(node, _body, _timeoutMs, id) {
      const response = responses[asked.length];
      asked.push(`${node} ${id}`);
      if (response === undefined) throw new Error(`no answer prepared for ${node}`);
      if (response instanceof Error) throw response;
      return response;
    },
  };
  const nodes = ["n1", "n2", "n3"];
  const persistent = retryingSession(session, { clock, nodes, copies: 4, ...more });
  const outcome = await persistent.call("n1", { type: "write" }, 1_000).catch((thrown) => thrown);
  return { asked, outcome, persistent };
}

test("tutorial: a request that times out is retried on the next node with the same ID", async () => {
  const { asked, outcome } = await call(silence, silence, { type: "write_ok" });
  expect(asked).toEqual(["n1 1", "n2 1", "n3 1"]);
  expect(outcome).toEqual({ type: "write_ok" });
});

test("IDs increase with each call", async () => {
  const { asked, persistent } = await call({ type: "write_ok" }, { type: "write_ok" });
  await persistent.call("n3", { type: "write" }, 1_000);
  expect(asked).toEqual(["n1 1", "n3 2"]);
});

test("a retry goes to the leader that a reply named", async () => {
  const { asked } = await call(silence, { ...refused, leader: "n1" }, { type: "write_ok" });
  expect(asked).toEqual(["n1 1", "n2 1", "n1 1"]);
});

test("a refusal or an unreachable node is passed through if no attempt timed out", async () => {
  expect((await call(refused)).outcome).toEqual(refused);
  const unreachable = new NodeUnreachable("n1", "it is down");
  expect((await call(unreachable)).outcome).toBe(unreachable);
});

test("refusing a retry does not settle the first attempt", async () => {
  const down = new NodeUnreachable("n2", "it is down");
  const { asked, outcome } = await call(silence, down, refused, { type: "error", code: 13 });
  expect(asked).toHaveLength(4);
  expect(outcome).toBe(silence);
});

test("a reply that settles the request applies to all attempts", async () => {
  const observed: Body = { type: "error", code: 22, observed: 5 };
  expect((await call(silence, observed)).outcome).toEqual(observed);
});

test("other errors are rethrown", async () => {
  const broken = new Error("a bug of the harness");
  expect((await call(broken)).outcome).toBe(broken);
});

test("every second completed request is resent in the background", async () => {
  const done: Body = { type: "write_ok" };
  const { asked, persistent } = await callWith({ repeats: true }, done, done, silence, done);
  expect(await persistent.call("n2", { type: "write" }, 1_000)).toEqual(done);
  await new Promise(setImmediate);
  expect(await persistent.call("n3", { type: "write" }, 1_000)).toEqual(done);
  expect(asked).toEqual(["n1 1", "n2 2", "n2 2", "n3 3"]);
});

test("after an outage, an earlier write is resent to the node that responds", async () => {
  const done: Body = { type: "write_ok" };
  const responses = [done, silence, done, done, done, done];
  const { asked, persistent } = await callWith({ repeats: true }, ...responses);
  await persistent.call("n1", { type: "read" }, 1_000);
  await persistent.call("n3", { type: "read" }, 1_000);
  expect(asked.slice(0, 5)).toEqual(["n1 1", "n1 2", "n2 2", "n3 3", "n3 1"]);
});
