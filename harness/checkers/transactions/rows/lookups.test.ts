import { expect, it } from "vitest";
import type { ClaimedModel, TransactionModel } from "../../../core/verdicts/consistency.ts";
import { historyIn } from "../../../history/reading/read-history.ts";
import { rwRegister } from "../rw-register.ts";
import { rowsCheckers } from "./rows-checkers.ts";

const LIMITS = { timeoutMs: 10_000, memoryMb: 256 };
const INIT = ":init {3 30}";
/** Rows 0 to 3. */
const PRELOAD = ':preload {"rows" 4 "groups" 1}';
const MISSED_DELETE = "[:delete 3] => [:r 3 nil]";

it.each<[string, string, string[], TransactionModel, TransactionModel | null]>([
  ["a delete misses a lasting row", INIT, [MISSED_DELETE], "read-committed", null],
  ["an update misses a lasting row", INIT, ["[:w 3 31] => [:r 3 nil]"], "read-committed", null],
  [
    "a delete misses its own insert",
    INIT,
    ["[:insert 4 1] [:delete 4] => [:insert 4 1] [:r 4 nil]"],
    "snapshot-isolation",
    null,
  ],
  [
    "a delete misses an earlier insert",
    INIT,
    ["[:insert 4 1]", "[:delete 4] => [:r 4 nil]"],
    "strong-snapshot-isolation",
    "serializable",
  ],
  [
    "a delete misses a row that is deleted only later",
    INIT,
    [MISSED_DELETE, "[:delete 3]"],
    "strong-read-committed",
    "serializable",
  ],
  [
    "a delete looks past its snapshot",
    INIT,
    ["[:delete 3]", "[:r 3 nil] [:delete 3] => [:r 3 30] [:r 3 nil]"],
    "serializable",
    "snapshot-isolation",
  ],
  [
    "two deletes find one row",
    PRELOAD,
    ["[:delete 3]", "[:delete 3]"],
    "snapshot-isolation",
    "read-committed",
  ],
  [
    "two deletes find one row, in a file whose deletes report that",
    INIT,
    ["[:delete 3]", "[:delete 3]", MISSED_DELETE],
    "serializable",
    "read-committed",
  ],
  [
    "an update finds a deleted row",
    PRELOAD,
    ["[:delete 3]", "[:w 3 [0 1]]"],
    "strict-serializable",
    "serializable",
  ],
  ["an update finds a row that never existed", PRELOAD, ["[:w 9 [0 1]]"], "read-committed", null],
  ["an insert overwrites a row", PRELOAD, ["[:insert 3 [0 1]]"], "read-committed", null],
])("%s", async (_, first, txns, broken, holding) => {
  const check = (model: TransactionModel) =>
    rwRegister({ consistencyModels: [model] }).check(historyOf(first, txns), LIMITS);
  expect((await check(broken)).valid).toBe(false);
  if (holding !== null) expect((await check(holding)).valid).toBe(true);
});

it("takes writes for blind, as Elle does, if none of their kind reports a missing row", async () => {
  const history = historyOf(INIT, ["[:delete 3]", "[:delete 3]", "[:w 3 31]", "[:insert 3 32]"]);
  expect((await rwRegister().check(history, LIMITS)).valid).toBe(true);
});

it.each<[ClaimedModel, string, string[]]>([
  ["linearizable", "resurrected-row", ["[:delete 3]", "[:w 3 [0 1]]"]],
  ["linearizable", "resurrected-row", ["[:delete 3]", "[:delete 3]"]],
  ["linearizable", "missing-row", [MISSED_DELETE]],
  // A transaction that has seen a row is not older than its preload.
  ["read-committed", "missing-row", ["[:r 3 nil] [:delete 3] => [:r 3 [0 0]] [:r 3 nil]"]],
  ["serializable", "phantom", ["[:delete 3]", "[:r 3 nil] [:w 3 [0 1]]"]],
])("the workload's claim of %s finds %s", async (claim, anomaly, txns) => {
  const checker = rowsCheckers([claim]).at(-1);
  const result = await checker?.check(historyOf(PRELOAD, txns), LIMITS);
  expect(result).toMatchObject({ valid: false, findings: [{ anomaly }] });
});

/** Each transaction completes before the next starts. An arrow separates its request from a different response. */
function historyOf(first: string, txns: readonly string[]) {
  const operations = [
    [first, first].map((it) => it.replace(" ", " :value ")),
    ...txns.map((txn) => [0, -1].map((at) => `:txn :value [${txn.split("=>").at(at)}]`)),
  ];
  const lines = operations.flatMap((both, process) =>
    both.map((rest, at) => `{:process ${process} :type :${at ? "ok" : "invoke"} :f ${rest}}`),
  );
  return historyIn(lines.join("\n"), "rows.edn");
}
