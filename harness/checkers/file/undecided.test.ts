import { expect, it } from "vitest";
import { History } from "../../core/history/history.ts";
import { linearizable } from "../linearizability/linearizable.ts";
import { longHistory } from "../transactions/testing/long-histories.ts";
import { txnHistory } from "../transactions/testing/txn-lines.ts";
import { selectCheckers } from "./selected-checkers.ts";

const check = async (history, options) =>
  (await selectCheckers(history, options, null)).check(history);

it("an undecided model is unknown, unless allowUndecided is set", async () => {
  const history = txnHistory(longHistory(1, { transactions: 900, store: "stale" }));
  const options = { consistencyModels: ["serializable"], checkerTimeout: 0 };
  expect(await check(history, options)).toMatchObject({ valid: "unknown" });
  expect(await check(history, { ...options, allowUndecided: true })).toMatchObject({
    valid: true,
    warnings: [],
  });
  expect(
    await check(history, { ...options, allowUndecided: true, checkers: ["isolation"] }),
  ).toMatchObject({
    valid: "unknown",
    warnings: [expect.stringContaining("--allow-undecided")],
  });
});

it("counts the keys that were proven while the file was read", async () => {
  const ops = ["invoke", "ok"].map((type, index) => ({
    index,
    time: index,
    process: 0,
    type,
    f: "write",
    key: "a",
    value: 1,
  }));
  const checker = linearizable({ model: "register", initial: null });
  const { details } = await checker.check(new History(ops, { provenKeyCount: 3 }), {
    timeoutMs: 1_000,
    memoryMb: 64,
  });
  expect(details.partitions).toBe(4);
});
