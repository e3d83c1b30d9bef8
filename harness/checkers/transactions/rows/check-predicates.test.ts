import { expect, it } from "vitest";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { transactionProofsIn } from "../../../core/verdicts/transaction-proof.ts";
import { historyIn } from "../../../history/reading/read-history.ts";
import { rwRegister } from "../rw-register.ts";

const LIMITS = { timeoutMs: 10_000, memoryMb: 256 };
const SKEW = ["[:rp [:= 3] {}] [:insert :a 3]", "[:rp [:= 3] {}] [:insert :b 3]"];

it.each<[string, string, TransactionModel, TransactionModel | null, string[]]>([
  ["G2", "", "serializable", "snapshot-isolation", SKEW],
  ["G2", "", "serializable", "repeatable-read", SKEW],
  [
    "G2-item",
    "1 4 2 4",
    "repeatable-read",
    "snapshot-isolation",
    ["[:r 1 4] [:delete 2]", "[:r 2 4] [:delete 1]"],
  ],
  [
    "G-single-predicate",
    "",
    "snapshot-isolation",
    "repeatable-read",
    ["[:insert 1 2] [:insert 2 4]", "[:rp [:mod 2 0] {1 2}]"],
  ],
  [
    "phantom",
    "",
    "read-atomic",
    "repeatable-read",
    ["[:insert 1 2]", "[:rp :true {}] [:rp :true {1 2}]"],
  ],
  [
    "G1c",
    "1 0 2 0",
    "read-committed",
    "read-uncommitted",
    ["[:delete 1] [:rp :true {}]", "[:delete 2] [:rp :true {}]"],
  ],
  ["G-single-realtime", "1 7", "strict-serializable", "serializable", ["[:delete 1]", "[:r 1 7]"]],
  ["internal", "", "snapshot-isolation", null, ["[:insert 1 2] [:rp :true {}]"]],
  ["predicate-read-miss", "1 -1", "read-committed", null, ["[:w 1 3]", "[:rp [:mod 2 1] {}]"]],
  ["predicate-mismatch", "1 2", "read-committed", null, ["[:rp [:= 3] {1 2}]"]],
  ["duplicate-row", "1 2", "read-committed", null, ["[:rp :true [[1 2] [1 2]]]"]],
  ["missing-row", "1 2", "read-committed", null, ["[:r 1 nil]"]],
  ["garbage-read", "", "read-committed", null, ["[:rp :true {1 2}]"]],
  ["wrong-shape", "", "read-committed", null, ["[:rp :true 7]"]],
])("%s from {%s} violates %s, but not %s", async (anomaly, initial, broken, holding, txns) => {
  const result = await check(broken, initial, txns);
  expect(result.valid).toBe(false);
  expect(result.findings?.[0]?.anomaly).toBe(anomaly);
  if (holding !== null) expect((await check(holding, initial, txns)).valid).toBe(true);
});

it("shows the predicate in the counterexample", async () => {
  const [proof] = transactionProofsIn((await check("serializable", "", SKEW)).details);
  expect(proof?.nodes[0]?.ops[0]).toEqual(["rp", [":=", 3], {}]);
  expect(proof?.edges[0]?.reason).toContain("did not find :b among the rows that match [:=,3]");
});

it("does not guess whether an absent row is not inserted yet or already deleted", async () => {
  const txns = ["[:insert 1 5]", "[:rp :true {}]", "[:r 1 5] [:delete 1]"];
  expect((await check("serializable", "", txns)).valid).toBe(true);
  expect((await check("strict-serializable", "", txns)).valid).toBe(false);
});

it("follows a row through many deletes", async () => {
  const life = (value: number) => [
    `[:insert 1 ${value}]`,
    `[:r 1 ${value}] [:delete 1]`,
    "[:r 1 nil] [:rp :true {}]",
  ];
  const txns = Array.from({ length: 20 }, (_, value) => life(value)).flat();
  expect((await check("strict-serializable", "", txns)).valid).toBe(true);
  expect((await check("strict-serializable", "", [...txns, "[:rp :true {1 19}]"])).valid).toBe(
    false,
  );
});

it("names the line of an unknown predicate", async () => {
  await expect(check("serializable", "", ["[:rp [:like 1] {}]"])).rejects.toThrow(
    "line 3: [:like,1] is not a known predicate",
  );
});

it("names an unknown micro-operation, and not the valid one before it", async () => {
  await expect(check("serializable", "", ["[:r 1 nil] [:erase 1]"])).rejects.toThrow(
    'line 3: ["erase",1]',
  );
});

it("matches the keys of a JSON object with numbers and strings", async () => {
  const lines = [
    '{"client":0,"f":"txn","start":1,"end":2,"value":[["insert",1,5],["insert","2",5]]}',
    '{"client":0,"f":"txn","start":3,"end":4,"value":[["rp",["=",5],{"1":5,"2":5}],["delete",1]]}',
  ];
  const result = await rwRegister().check(historyIn(lines.join("\n"), "rows.jsonl"), LIMITS);
  expect(result.valid).toBe(true);
});

/** Each transaction completes before the next starts. */
function check(model: TransactionModel, initial: string, txns: readonly string[]) {
  const operations = [`:init :value {${initial}}`, ...txns.map((txn) => `:txn :value [${txn}]`)];
  const lines = operations.flatMap((rest, process) =>
    ["invoke", "ok"].map((type) => `{:process ${process} :type :${type} :f ${rest}}`),
  );
  return rwRegister({ consistencyModels: [model] }).check(
    historyIn(lines.join("\n"), "rows.edn"),
    LIMITS,
  );
}
