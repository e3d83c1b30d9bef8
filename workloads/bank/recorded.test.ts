import { expect, test } from "vitest";
import { BANK } from "../../harness/checkers/bank/checker.ts";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { ednHistory, ednOp } from "../../harness/checkers/testing/recorded.ts";

const read = (result, more = "") => ednOp(1, "read", "nil", { result, more });
const transfer = (type = "ok", more = "") =>
  ednOp(0, "transfer", "{:from 0 :to 1 :amount 5}", { type, more });
const check = async (operations, options = {}) =>
  BANK.create({ initial: null, consistencyModels: null, ...options }).check(
    ednHistory(operations),
    BUDGET,
  );

test.each([
  { initial: 50 },
  { initial: { 0: 100, 1: 0 } },
  { initial: { 0: 100 } },
  { initial: [60, 40] },
  { totalAmount: 100 },
  { initial: 50, totalAmount: 100 },
])("%j gives the total", async (options) => {
  for (const balances of ["{0 55 1 45}", "[55 45]", "[[0 55] [1 45]]", '{0 "54.50" 1 "45.50"}'])
    expect((await check([transfer(), read(balances)], options)).valid).toBe(true);
  for (const balances of ["{0 55 1 40}", "{0 50}", "{}"])
    expect((await check([transfer(), read(balances)], options)).findings).toMatchObject([
      { anomaly: "wrong-total" },
    ]);
});

test("without a total, a read before the first transfer outweighs the majority", async () => {
  const wrong = read("{0 55 1 40}");
  const { findings } = await check([read("{0 60 1 40}"), transfer(), wrong, wrong]);
  expect(findings).toHaveLength(2);
  expect(findings[0].message).toMatch(
    /^The read at line 5 found a total of 95, 5 less than the 100/,
  );
  expect(findings[0].message).toContain(
    "5 from 0 to 1. Observing half of this transfer would explain",
  );
});

test("without a total, a first read that overlaps a transfer needs confirmation", async () => {
  const [invoke, ok] = transfer().split("\n");
  const { findings } = await check([invoke, read("{0 55 1 40}"), ok, read("{0 55 1 45}")]);
  expect(findings).toHaveLength(1);
  expect(findings[0].message).toMatch(/^The read at line 2 .* 100 that the read at line 5 found/);
});

test("overdrafts can be allowed", async () => {
  const operations = [read("{0 0 1 100}"), transfer(), read("{0 -5 1 105}")];
  expect((await check(operations)).findings).toMatchObject([{ anomaly: "negative-balance" }]);
  expect((await check(operations, { allowNegativeBalances: true })).valid).toBe(true);
});

test("nil balances and money in unknown accounts are violations", async () => {
  expect((await check([read("{0 nil 1 5}")])).valid).toBe(false);
  const { findings } = await check([transfer(), read("{0 5 1 0 9 5}")], { initial: [10, 0] });
  expect(findings).toMatchObject([{ anomaly: "unexpected-account", key: "9" }]);
});

test("each key is a bank", async () => {
  const bank = (key, total) => [
    read(`{0 ${total} 1 0}`, key),
    transfer("ok", key),
    read(`{0 ${total - 5} 1 5}`, key),
  ];
  expect((await check([...bank(":key 1", 10), ...bank(":key 2", 20)])).valid).toBe(true);
});

test.each([
  [/No read/, [transfer()]],
  [/No transfer/, [read("{0 9 1 0}"), transfer("fail"), read("{0 9 1 0}")]],
  [/before the first successful transfer/, [read("{0 9 1 0}"), read("{0 9 1 0}"), transfer()]],
  [/no total/, [transfer(), read("{0 4 1 5}")]],
])("unknown: %s", async (reason, operations) => {
  expect(await check(operations)).toMatchObject({
    valid: "unknown",
    reason: expect.stringMatching(reason),
  });
});

test("unknown operations are reported", async () => {
  expect(await check([read("{0 5}"), ednOp(2, "interest", "3")])).toMatchObject({
    setAside: [{ what: "operation 'interest'", count: 1, mayHide: true }],
  });
});

test("unusable options and reads are refused", async () => {
  const operations = [transfer(), read("{0 5 1 5}")];
  for (const initial of ["ten", true, [], { 0: "x" }, [[1]]])
    await expect(check(operations, { initial })).rejects.toThrow("not account balances");
  await expect(check(operations, { initial: 5, totalAmount: 9 })).rejects.toThrow("add up to 10");
  await expect(check([read("[{:id 0 :balance 5}]")])).rejects.toThrow("line 2: cannot read");
});
