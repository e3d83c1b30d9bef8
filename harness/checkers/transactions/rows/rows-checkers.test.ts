import { expect, it } from "vitest";
import { History } from "../../../core/history/history.ts";
import type { Op, OpType } from "../../../core/history/op.ts";
import type { Json, JsonObject } from "../../../core/values/json.ts";
import type { ClaimedModel } from "../../../core/verdicts/consistency.ts";
import { rowsCheckers } from "./rows-checkers.ts";

type Call = readonly [f: string, value: Json, outcome?: OpType];

const txn = (step: Json, outcome: OpType = "ok"): Call => ["txn", [step], outcome];
const compare = (found: JsonObject = {}): Call => [
  "compare",
  { index: true, rows: [], missing: [], ...found },
];
const NEW = [1, [1, 5]];
const UPDATE = ["w", ...NEW];
const READ = txn(["r", 0, [0, 0]]);
const DROP: Call = ["drop", null];

it.each<[string, boolean, Call[]]>([
  ["missing-row", false, [compare({ missing: [[1, 1]] })]],
  ["missing-row", false, [txn(["insert", 9, [0, 1]]), compare()]],
  ["missing-row", false, [txn(["rp", ["group", 1], []])]],
  ["stale-read", false, [txn(UPDATE), compare()]],
  ["stale-read", false, [txn(UPDATE, "info"), txn(["r", ...NEW]), txn(["r", 1, [1, 0]])]],
  ["resurrected-row", false, [txn(["delete", 1]), compare()]],
  ["resurrected-row", true, [txn(["delete", 1]), compare({ final: true })]],
  ["aborted-read", true, [txn(UPDATE, "fail"), compare({ rows: [NEW] })]],
  ["thin-air-read", true, [compare({ rows: [NEW] }), txn(UPDATE)]],
  ["duplicate-row", true, [compare({ rows: [[1, [1, 0]]] })]],
  ["predicate-mismatch", true, [txn(["rp", ["group", 7], [[1, [1, 0]]]])]],
])("finds %s; also where reads may lag: %s", async (anomaly, isAlwaysWrong, calls) => {
  const all = [READ, compare(), ...calls, DROP];
  expect(await check(["linearizable"], all)).toMatchObject([
    { valid: false, findings: [{ anomaly }] },
  ]);
  expect(await check(["no-lost-writes"], all)).toMatchObject([{ valid: !isAlwaysWrong }]);
});

it("accepts either outcome of an indeterminate write, and ignores reads of a dropped table", async () => {
  const calls = [
    READ,
    txn(UPDATE, "info"),
    compare(),
    compare({ rows: [NEW] }),
    DROP,
    txn(["r", 0, null]),
  ];
  expect(await check(["strict-serializable"], calls)).toMatchObject([
    { valid: true },
    { valid: true },
  ]);
});

it("is unknown without a transaction, or without a final comparison", async () => {
  expect(await check(["linearizable"], [READ, compare()])).toMatchObject([{ valid: "unknown" }]);
  expect(await check(["linearizable"], [compare({ final: true })])).toMatchObject([
    { valid: "unknown", details: { isIdle: true } },
  ]);
});

/** Rows 0 and 1 are preloaded, each in its own group. */
function check(claimed: readonly ClaimedModel[], calls: readonly Call[]) {
  const preload: Call = ["preload", { rows: 2, groups: 2 }];
  const ops = [preload, ...calls].flatMap(([f, value, outcome = "ok"], process) =>
    (["invoke", outcome] as const).map(
      (type, at): Op => ({
        index: 2 * process + at,
        time: process,
        process,
        type,
        f,
        key: "t",
        value,
      }),
    ),
  );
  const limits = { timeoutMs: 10_000, memoryMb: 256 };
  return Promise.all(rowsCheckers(claimed).map((each) => each.check(new History(ops), limits)));
}
