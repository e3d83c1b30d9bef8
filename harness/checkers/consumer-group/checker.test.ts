import { expect, test } from "vitest";
import { serialHistory } from "../../../workloads/testing/serial-history.ts";
import { BUDGET } from "../testing/histories.ts";
import { groupChecker } from "./checker.ts";

const send = (value, offset, more = {}) => ({
  f: "send",
  key: "0",
  value,
  result: [offset, value],
  ...more,
});
const read = (key, from, pairs) => ({ from: { [key]: from }, msgs: { [key]: pairs } });
const poll = (from, pairs, committed = {}) => ({
  f: "poll",
  process: 1,
  result: { ...read("0", from, pairs), committed },
});
const scan = (pairs, key = "0") => ({
  f: "scan",
  key,
  afterMs: 6_000,
  result: read(key, 0, pairs),
});
const transaction = (type, sends) => ({
  f: "transaction",
  process: 2,
  type,
  value: { sends, commit: true },
});
const check = (claimed, steps) => groupChecker(claimed).check(serialHistory(steps), BUDGET);

const A = [0, "a"];
const B = [1, "b"];
const SENT = [send("a", 0), send("b", 1)];

test("a rebalance may deliver uncommitted messages again, and they are counted", async () => {
  const result = await check(null, [...SENT, poll(0, [A]), poll(1, [B], { 0: 1 }), poll(1, [B])]);
  expect(result).toMatchObject({ valid: true, details: { acknowledged: 2, redelivered: 1 } });
});

test.each([
  ["group-skip", [...SENT, poll(1, [B]), scan([A, B])]],
  ["offset-rewind", [...SENT, poll(0, [A]), poll(1, [B], { 0: 1 }), poll(0, [A, B])]],
  ["poll-skip", [...SENT, poll(0, [B]), scan([A, B])]],
  ["nonmonotonic-poll", [...SENT, poll(0, [B, A])]],
  ["inconsistent-offsets", [...SENT, poll(0, [A]), scan([[0, "b"]])]],
  ["aborted-read", [send("a", 0), send("b", null, { type: "fail" }), poll(0, [A, B])]],
])("%s is a violation whatever the system claims", async (anomaly, steps) => {
  const { findings, valid } = await check([], steps);
  expect(valid).toBe(false);
  expect(findings.map((it) => it.anomaly)).toEqual([anomaly]);
});

test.each([
  ["lost-write", "no-lost-writes", [send("x", 0), send("a", 0), poll(0, [A])]],
  ["lost-write", "no-lost-writes", [send("a", null), send("b", null), scan([A])]],
  ["duplicate", "sequential", [send("a", 1), poll(0, [A, [1, "a"]])]],
  ["nonmonotonic-send", "sequential", [send("b", 1), send("a", 0), poll(0, [A, B])]],
  [
    "aborted-read",
    "read-committed",
    [send("a", 0), transaction("fail", [["0", "b"]]), poll(0, [A, B])],
  ],
])("%s is a violation only of %s", async (anomaly, model, steps) => {
  const { findings } = await check([model], steps);
  expect(new Set(findings.map((it) => it.anomaly))).toEqual(new Set([anomaly]));
  expect(await check([], steps)).toMatchObject({
    valid: true,
    details: { models: { [model]: false } },
  });
});

test("consumers must see all messages of an indeterminate transaction, or none", async () => {
  const sent = [
    send("a", 0),
    transaction("info", [
      ["0", "b"],
      ["1", "c"],
    ]),
  ];
  expect(await check(null, [...sent, scan([A]), scan([], "1")])).toMatchObject({ valid: true });
  expect(await check(null, [...sent, scan([A, B]), scan([], "1")])).toMatchObject({
    findings: [{ anomaly: "lost-write", key: "1" }],
  });
});

test("an unseen message is not lost unless a scan follows the settling period", async () => {
  const early = { ...scan([A]), afterMs: 100 };
  expect(await check(null, [...SENT, early])).toMatchObject({ valid: "unknown" });
});
