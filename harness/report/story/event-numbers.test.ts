import { expect, test } from "vitest";
import { withEventNumbers } from "./event-numbers.ts";
import { stepAt } from "./history-steps.ts";

const op = { index: 4, f: "read", key: 7, node: "n1" };
const response = (from, detail) => ({
  kind: "sent",
  lane: from,
  to: "client",
  type: "200",
  detail,
});
const receipt = (sent) => ({ kind: "received", lane: "client", sent });
const EVENTS = [
  { kind: "fault", fault: "pause", phase: "start" },
  { kind: "fault", fault: "partition", phase: "start" },
  { kind: "called", op },
  response("n1", '{"value":42}'),
  response("n2", '{"value":42}'),
  response("n1", '"Leader"'),
  ...[3, 4, 5].map(receipt),
  { kind: "returned", called: 2, cause: 2, op: { ...op, type: "ok", value: 42 } },
  { kind: "output", lane: "n1", text: "12:00 INFO saved" },
  { kind: "output", lane: "n1", text: "12:00 WARN log truncated" },
].map((it, id, all) => {
  const { detail, lane: from } = all[it.sent] ?? {};
  return { ...(from && { from, detail }), ...it, id, atUs: 1 };
});
const STEPS = [
  { ...stepAt(1_000, "n1", "partition", "fault"), fault: "partition" },
  { ...stepAt(1_000, "n1", "read 7 → 42", "operation"), operation: 4 },
  stepAt(1_000, "n1", "log: WARN log truncated", "program"),
];
const numbersIn = (messages) => withEventNumbers(STEPS, { messages }).map(({ event }) => event);

test("among events of the same moment, each step finds its own", () => {
  expect(numbersIn({ events: EVENTS, frames: [] })).toEqual([1, 3, 11]);
});

test("the short trace of a run gives no numbers, because a replay counts more events", () => {
  expect(numbersIn({ events: EVENTS })).toEqual([null, null, null]);
});
