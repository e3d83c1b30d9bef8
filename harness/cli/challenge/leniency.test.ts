import { expect, test } from "vitest";
import { txnHistory } from "../../checkers/transactions/testing/txn-lines.ts";
import { History } from "../../core/history/history.ts";
import { analyze } from "../../run/analyze.ts";
import { ALL_CAPABILITIES } from "../../run/plan/plan.ts";
import { RUN_DEFAULTS } from "../../run/plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "../../run/testing/built-in.ts";
import { parseRunFlags } from "../run-flags.ts";
import { CHALLENGES } from "./challenges.ts";
import { checkLeniently } from "./leniency.ts";

/** Returns the strict verdict, the challenge's lenient verdict, and the number of advice lines. */
async function verdictsOf(history, challenge) {
  const { runs } = CHALLENGES.find(({ name }) => name === challenge);
  const flags = parseRunFlags({ ...RUN_DEFAULTS, bin: "./node", json: false, ...runs[0] });
  const testCase = builtInCase(builtInPlan(flags, 1, new Date(0), ALL_CAPABILITIES));
  const verdict = await analyze(history, testCase);
  const lenient = await checkLeniently(verdict, history, testCase);
  return [verdict.valid, lenient?.verdict.valid, lenient?.advice.length];
}

/** Checks one transaction's request and response, followed by another client's write of 1 to key 9. */
function checkTxn(request, response) {
  const history = txnHistory([
    [0, "invoke", request],
    [0, "ok", response],
    [1, "invoke", [["w", 9, 1]]],
    [1, "ok", [["w", 9, 1]]],
  ]);
  return verdictsOf(history, "6a");
}

const read = (value, key = 9) => ["r", key, value];
const write = (value) => ["w", 8, value];

test("tutorial: reading 0 for an unwritten key is invalid, but passes a challenge", async () => {
  expect(await checkTxn([read(null)], [read(0)])).toEqual([false, true, 1]);
  expect(await checkTxn([read(null)], [read(null)])).toEqual([true, undefined, undefined]);
});

test("a response that omits a read passes, but one that omits a write does not", async () => {
  const request = [read(null), write(1), read(null), read(null, 7)];
  expect(await checkTxn(request, [read(1), write(1), read(null, 7)])).toEqual([false, true, 1]);
  expect(await checkTxn(request, [write(1), read(0, 7)])).toEqual([false, true, 2]);
  expect(await checkTxn(request, [read(1), read(null, 7)])).toEqual([false, false, 0]);
  expect(await checkTxn(request, [read(1), write(2)])).toEqual([false, false, 0]);
  expect(await checkTxn([read(null), read(null)], [])).toEqual([false, true, 1]);
});

test("other mistakes in the same history still count", async () => {
  const twice = [read(null), read(null)];
  expect(await checkTxn(twice, [read(0), read(7)])).toEqual([false, false, 1]);
  expect(await checkTxn(twice, [read(7), read(7)])).toEqual([false, undefined, undefined]);
});

test("a duplicate message in a read passes, but a message that was never sent does not", async () => {
  const read = (...messages) =>
    verdictsOf(
      new History(
        [
          { type: "invoke", f: "broadcast", value: 1 },
          { type: "ok", f: "broadcast", value: 1 },
          { type: "invoke", f: "read", value: null },
          { type: "ok", f: "read", value: messages },
        ].map((op, index) => ({ ...op, index, time: index, process: 0 })),
      ),
      "3a",
    );
  expect(await read(1)).toEqual([true, undefined, undefined]);
  expect(await read(1, 1)).toEqual([false, true, 1]);
  expect(await read(1, 7, 1)).toEqual([false, false, 1]);
});

test("a malformed reply makes a run unknown, but passes a challenge", async () => {
  const { ops } = txnHistory([
    [0, "invoke", [read(null)]],
    [0, "fail", [read(null)]],
    [1, "invoke", [write(1)]],
    [1, "ok", [write(1)]],
    [1, "invoke", [read(null, 8)]],
    [1, "ok", [read(1, 8)]],
  ]);
  const history = new History(ops.with(1, { ...ops[1], error: ["malformed-reply", "{}"] }));
  expect(await verdictsOf(history, "6b")).toEqual(["unknown", true, 1]);
});
