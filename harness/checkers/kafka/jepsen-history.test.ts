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

const seek = (keys = "[7]", type = "ok") =>
  ednOp(1, "assign", keys, { more: ":seek-to-beginning? true", type });
const noResult = (process, options) => ednOp(process, "poll", "[[:poll]]", options);
const twoPolls = (first, second, rebalances, type = "ok") =>
  ednOp(1, "poll", "[[:poll] [:poll]]", {
    result: `[${polled(first)} ${polled(second)}]`,
    more: rebalances && `:rebalance-log ${rebalances}`,
    type,
  });
const indeterminate = (sends) => txn(3, sends, sends, "info");
const TWO_KEYS = indeterminate("[[:send 7 10] [:send 8 1]]");
const ONE_KEY = indeterminate("[[:send 7 10] [:send 7 11]]");
const SEES_KEY_8 = ednOp(2, "poll", "[[:poll]]", { result: "[[:poll {8 [[0 1]]}]]" });
const ABORTED = txn(3, "[[:send 7 10]]", "[[:send 7 [0 10]]]", "fail");

/** The anomalies, or else the validity. Operations are so far apart that every poll is settled. */
async function answerTo(operations) {
  const { findings, valid } = await check(operations, 6_000);
  return findings?.map(({ anomaly }) => anomaly).join() ?? valid;
}

test.each([
  ["is not the end of the log", "unknown", [send(0), seek(), noResult(1)]],
  ["may be nil", "unknown", [send(0), seek(), noResult(1, { result: "[[:poll nil]]" })]],
  ["may have no value", "unknown", [send(0), seek(), noResult(1, { result: "nil" })]],
  ["may have drained the log", "unknown", [send(0), seek(), noResult(1), poll(1)]],
  ["may have delivered a message", "unknown", [send(0), send(1), noResult(2), poll(1, 1)]],
  ["moves the consumer", true, [...THREE, poll(1, 0), noResult(1), poll(1, 2)]],
  ["does not excuse a full read", "lost-write", [send(0), noResult(2), seek(), poll(1)]],
  ["covers only its keys", "lost-write", [send(0), send(1), seek("[8]"), noResult(1), poll(2, 1)]],
])("a poll without a result %s: %s", async (_, answer, operations) => {
  expect(await answerTo(operations)).toBe(answer);
});

test.each([
  ["misses the first message", "poll-skip", [...THREE, seek(), poll(1), poll(1, 1, 2)]],
  ["has no effect", "poll-skip", [...THREE, poll(1, 0), seek(), poll(1, 1)]],
  ["rewinds", true, [...THREE, poll(1, 0, 1), seek(), poll(1, 0)]],
  ["passes aborted records and markers", true, [ABORTED, send(2), send(4), seek(), poll(1, 2, 4)]],
  ["fails", true, [...THREE, seek("[7]", "fail"), poll(1, 1)]],
  ["times out", true, [...THREE, seek("[7]", "info"), poll(1, 1)]],
  ["precedes a failed poll", true, [...THREE, seek(), noResult(1, { type: "fail" }), poll(1, 1)]],
  ["precedes an empty poll", true, [...THREE, seek(), poll(1)]],
])("a seek that %s: %s", async (_, answer, operations) => {
  expect(await answerTo(operations)).toBe(answer);
});

test.each([
  ["skip", "poll-skip", [twoPolls(0, 2, "[]")]],
  ["repeat", "nonmonotonic-poll", [twoPolls(1, 1, "[]")]],
  ["skip while another key moves", "poll-skip", [twoPolls(0, 2, "({:keys [8]})")]],
  ["skip, and omit the empty log", "poll-skip", [twoPolls(0, 1, "[{:keys [7]}]"), twoPolls(0, 2)]],
  ["skip in a rebalance", true, [twoPolls(0, 2, "({:type :revoked, :keys [7]})")]],
  ["have a log of another form", true, [twoPolls(0, 2, "{:during [{:type :lost}]}")]],
  ["skip in a history without rebalance logs", true, [twoPolls(0, 2)]],
  ["repeat and fail", true, [twoPolls(1, 1, "[]", "fail")]],
  ["pass a marker", true, [send(4), twoPolls(2, 4, "[]")]],
  ["repeat an earlier operation", true, [twoPolls(0, 1, "[]"), twoPolls(0, 1, "[]")]],
])("two polls of one operation that %s: %s", async (_, answer, operations) => {
  expect(await answerTo([...THREE, subscribe, ...operations])).toBe(answer);
});

test.each([
  ["is torn", "lost-write", [TWO_KEYS, SEES_KEY_8, seek(), poll(1)]],
  ["lacks its first message", "lost-write", [ONE_KEY, seek(), poll(1, 1)]],
  ["is overtaken", "lost-write", [TWO_KEYS, SEES_KEY_8, send(2), seek(), poll(1, 2)]],
  ["committed", true, [TWO_KEYS, send(2), SEES_KEY_8, seek(), poll(1, 0, 2), poll(1)]],
  ["aborted", true, [TWO_KEYS, send(2), seek("[7 8]"), poll(1, 2), poll(1)]],
  ["is read in part", "unknown", [ONE_KEY, seek(), poll(1, 0)]],
  ["may come later", "unknown", [TWO_KEYS, send(2), SEES_KEY_8, seek(), poll(1, 2)]],
  ["may have committed after the read", "unknown", [TWO_KEYS, seek(), poll(1), SEES_KEY_8]],
  ["may precede the consumer's start", "unknown", [TWO_KEYS, SEES_KEY_8, assign(), poll(1)]],
  ["has a slow reader", "unknown", [TWO_KEYS, send(2), SEES_KEY_8, poll(4, 2), seek(), poll(1)]],
])("an indeterminate transaction that %s: %s", async (_, answer, operations) => {
  expect(await answerTo(operations)).toBe(answer);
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
