import { expect, test } from "vitest";
import { historyIn } from "../../history/reading/read-history.ts";
import { BUDGET } from "../testing/histories.ts";
import { listAppend } from "./list-append.ts";

const line = (type: string, value: string) => `{:process 0 :type :${type} :f :txn :value ${value}}`;
const check = (...transactions: readonly (readonly [asked: string, answered: string])[]) => {
  const text = transactions.flatMap(([asked, answered]) => [
    line("invoke", asked),
    line("ok", answered),
  ]);
  return listAppend().check(historyIn(text.join("\n"), "some.file"), BUDGET);
};
const append = ["[1 [[:append :x 1]]]", "[1 [[:append :x 1]]]"] as const;

test("tutorial: checks each independent key as a separate database", async () => {
  const other = ["[2 [[:r :x nil]]]", "[2 [[:r :x []]]]"] as const;
  expect(await check(append, other)).toMatchObject({ valid: true });
  const own = ["[1 [[:r :x nil]]]", "[1 [[:r :x []]]]"] as const;
  const { details, findings, reason, valid } = await check(other, append, own);
  expect(valid).toBe(false);
  expect(reason).toMatch(/^Key 1: strict-serializable cannot hold/);
  expect(findings?.[0]?.ops).toEqual([2, 3, 4, 5]);
  expect(details?.models).toMatchObject({ serializable: true });
  const garbage = ["[3 [[:r :x nil]]]", "[3 [[:r :x [7]]]]"] as const;
  expect((await check(append, own, garbage)).details).toMatchObject({
    not: ["read-uncommitted"],
    models: { serializable: false },
  });
});
