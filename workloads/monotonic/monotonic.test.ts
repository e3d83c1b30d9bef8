import { expect, test } from "vitest";
import { type TxnLine, txnHistory } from "../../harness/checkers/transactions/testing/txn-lines.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { anomaliesAtLevels, levelsWith } from "../transactions/testing/at-levels.ts";
import { transactionsOf } from "../transactions/transactions-of.ts";
import { findRegressions, monotonic, monotonicOp } from "./monotonic.ts";

const read = (list: readonly number[]) => [["r", 0, list]];
const append = (value: number) => [["append", 0, value]];

/** The anomalies in one client's sequence of transactions. */
function verify(...actions: readonly Json[]): readonly string[] {
  const lines = actions.flatMap((action): readonly TxnLine[] => [
    [1, "invoke", action],
    [1, "ok", action],
  ]);
  return findRegressions(transactionsOf(txnHistory(lines))).map(({ anomaly }) => anomaly);
}

test("tutorial: a client whose list shrank", () => {
  expect(verify(read([1, 2]), read([1]))).toEqual(["G-single-process"]);
  expect(verify(read([]), read([1]), read([1, 2]))).toEqual([]);
});

test("a client misses its own append, or sees its appends out of order", () => {
  expect(verify(append(1), read([]))).toEqual(["G-single-process"]);
  expect(verify(append(1), append(2), read([2, 1]))).toEqual(["G0-process"]);
  expect(verify(append(1), read([7, 1, 8]))).toEqual([]);
});

test("lists that diverge", () => {
  expect(verify(read([1, 2]), read([1, 3, 4]))).toEqual(["incompatible-order"]);
});

test("read atomic allows non-monotonic reads, and causal and stronger levels do not", async () => {
  const found = await anomaliesAtLevels(monotonic, (seed, n) => monotonicOp(seed, n, 2));
  expect(levelsWith(found, "G-single-process")).toEqual(["read-atomic"]);
  expect(levelsWith(found, "G0-process")).toEqual([]);
});
