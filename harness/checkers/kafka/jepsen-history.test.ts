import { expect, test } from "vitest";
import { BUDGET } from "../testing/histories.ts";
import { ednHistory, ednOp } from "../testing/recorded.ts";
import { logChecker } from "./checker.ts";

/** The message at offset n is 10 + n, unless a test says otherwise. */
const send = (offset, { message = 10 + offset, process = 0, type = "ok" } = {}) =>
  ednOp(process, "send", `[[:send 7 ${message}]]`, {
    type,
    ...(type === "ok" && { result: `[[:send 7 [${offset} ${message}]]]` }),
  });
const polled = (...offsets) =>
  `[:poll {7 [${offsets.map((offset) => `[${offset} ${10 + offset}]`).join(" ")}]}]`;
const poll = (process, ...offsets) =>
  ednOp(process, "poll", "[[:poll]]", { result: `[${polled(...offsets)}]` });
const txn = (process, value, result, type = "ok") => ednOp(process, "txn", value, { result, type });
const assign = (keys = "[7]") => ednOp(1, "assign", keys);
const subscribe = ednOp(1, "subscribe", "[7]");
const THREE = [send(0), send(1), send(2), poll(9, 0, 1, 2)];

const check = (operations, stepMs = 1) =>
  logChecker().check(ednHistory(operations, stepMs), BUDGET);

test.each([
  ["polls in order", [...THREE, assign(), poll(1, 0), poll(1), poll(1, 1, 2)]],
  ["gaps between offsets", [send(0), send(5), poll(1, 0), poll(1, 5)]],
  ["a consumer that starts in the middle", [...THREE, assign(), poll(1, 2)]],
  ["rebalances", [...THREE, subscribe, poll(1, 0), poll(1, 2), poll(1, 1)]],
  ["a key that was unassigned", [...THREE, poll(1, 0), assign("[8]"), assign(), poll(1, 2)]],
  ["a seek to the beginning", [...THREE, poll(1, 0, 1), assign(), poll(1, 0)]],
  [
    "a crash",
    [
      ...THREE,
      poll(1, 0, 1),
      ednOp(1, "crash", "nil", { type: "info" }),
      ednOp(1, "debug-topic-partitions", "(7)", { result: "{7 {}}" }),
      poll(1, 1),
    ],
  ],
  ["an indeterminate send", [send(0, { type: "info", process: 3 }), send(1), poll(1, 0, 1)]],
  ["a retry of a failed send", [send(0, { type: "fail" }), send(0), poll(1, 0)]],
  [
    "a rewind after an abort",
    [...THREE, poll(1, 0), txn(1, "[[:poll]]", `[${polled(1)}]`, "fail"), poll(1, 1)],
  ],
  [
    "an indeterminate transaction that aborted",
    [txn(3, "[[:send 7 10]]", "[[:send 7 [0 10]]]", "info"), send(1), poll(1, 1)],
  ],
  [
    "string keys, and a send without an offset",
    [ednOp(0, "send", '[["send" "7" 10]]', { result: '[["send" "7" [nil 10]]]' }), poll(1, 0)],
  ],
])("valid: %s", async (_, operations) => {
  expect(await check(operations)).toMatchObject({ valid: true });
});

test.each([
  ["inconsistent-offsets", [send(4), send(4, { message: 3, process: 1 })]],
  ["duplicate", [send(1, { message: 10 }), poll(1, 0)]],
  ["lost-write", [send(0), send(1), poll(1, 1)]],
  ["lost-write", [send(0), send(1), send(2), poll(1, 0, 2)]],
  [
    "lost-write",
    [
      txn(3, "[[:send 7 10] [:send 7 11]]", "[[:send 7 [0 10]] [:send 7 [1 11]]]", "info"),
      poll(1, 1),
    ],
  ],
  ["aborted-read", [send(0, { type: "fail" }), poll(1, 0)]],
  ["thin-air-read", [poll(1, 0)]],
  ["poll-skip", [...THREE, assign(), poll(1, 0), poll(1, 2)]],
  ["poll-skip", [...THREE, poll(1, 0), assign("[7 8]"), poll(1, 2)]],
  ["poll-skip", [...THREE, subscribe, poll(1, 0, 2)]],
  ["nonmonotonic-poll", [...THREE, poll(1, 0, 1), poll(1, 1)]],
  ["nonmonotonic-poll", [...THREE, subscribe, poll(1, 1, 0)]],
  ["nonmonotonic-send", [send(1), send(0)]],
  ["precommitted-read", [txn(0, "[[:send 7 10] [:poll]]", `[[:send 7 [0 10]] ${polled(0)}]`)]],
])("%s (case %#)", async (anomaly, operations) => {
  const { findings, valid } = await check(operations);
  expect({ valid, found: findings.map((each) => each.anomaly) }).toEqual({
    valid: false,
    found: [anomaly],
  });
});

test("transactions that poll each other's messages are G1c", async () => {
  const [a, b] = [0, 1].map((n) =>
    txn(n, `[[:send 7 1${n}] [:poll]]`, `[[:send 7 [${n} 1${n}]] ${polled(1 - n)}]`).split("\n"),
  );
  const { findings } = await check([a[0], b[0], a[1], b[1]]);
  expect(findings).toMatchObject([{ anomaly: "G1c", ops: [0, 1] }]);
});

test("a message that no poll reached is lost only if a consumer polled long afterwards", async () => {
  const operations = [send(0), send(1), assign(), poll(1, 0), poll(1)];
  expect((await check(operations)).valid).toBe("unknown");
  expect((await check(operations, 2_000)).reason).toMatch(/lost-write.*line 4.*line 10/);
});

test.each([
  [[ednOp(0, "send", "[[:append 7 1]]")], /line 1: cannot read \[:?"?append/],
  [
    [ednOp(0, "poll", "[[:poll]]", { result: "[[:poll {7 [1 2]}]]" })],
    /line 2: cannot read \[1,2\]/,
  ],
  [[ednOp(0, "send", "[[:send 7 1]]", { result: "[[:send 7 [0 2]]]" })], /line 2: the sends/],
  [[send(0), send(1, { message: 10 })], /line 3: the message 10 is sent to key 7 a second time/],
  [[send(0), assign("7")], /line 3: 'assign' has the value 7/],
  [[ednOp(0, "send", "5", { more: ":key 1", result: "nil" })], /line 2: a send returned/],
  [[ednOp(0, "poll", "nil", { result: '{"from" {"k" 0} "msgs" {"k" 3}}' })], /line 2: a poll/],
])("a malformed history is refused (case %#)", async (operations, error) => {
  await expect(check(operations)).rejects.toThrow(error);
});
