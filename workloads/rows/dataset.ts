// A dataset is the tables of one key. Its ids and groups are spread over them by their remainders.

import type { Json } from "../../harness/core/values/json.ts";

export type Value = readonly [group: number, version: number];
export type MicroOp =
  | readonly ["r", number, null]
  | readonly ["rp", readonly ["group", number], null]
  | readonly ["insert" | "w", number, Value]
  | readonly ["delete", number];

/** The ids below `rows` start in the group `id % groups`, with version 0. */
export type Preload = { readonly rows: number; readonly groups: number };
export type PlacedRow = { readonly id: number; readonly group: number };

/** What the generator knows about a dataset. It only aims the transactions, and no check depends on it. */
export interface Dataset {
  readonly key: string;
  readonly tableCount: number;
  readonly preloaded: Preload;
  readonly transactionCount: number;
  /** Each attempt counts. */
  readonly insertCount: number;
  /** The rows that were inserted last, except in bulk. */
  readonly newest: readonly PlacedRow[];
  /** Deleted ids that may be inserted again. */
  readonly reusable: readonly number[];
  /** The ids of the latest bulk insert. Only one bulk delete writes them again, so its count is unambiguous. */
  readonly bulk: readonly number[];
}

export const ROWS_PER_GROUP = 10;
const REMEMBERED_ROWS = 64;

/** The key names the number of tables, so that an operation has all that a client needs. */
export function keyOf(number: number, tableCount: number): string {
  return `${tableCount}-tables-${number}`;
}

export function tablesOf(key: Json | undefined): readonly string[] {
  const [count, , number] = String(key).split("-");
  return Array.from({ length: Number(count) }, (_, n) => `faultline_rows_${number}_${n}`);
}

export function newDataset(number: number, tableCount: number, rows: number): Dataset {
  const groups = tableCount * Math.max(1, Math.ceil(rows / ROWS_PER_GROUP / tableCount));
  const length = Math.min(rows, REMEMBERED_ROWS);
  const ids = Array.from({ length }, (_, n) => rows - length + n);
  return {
    key: keyOf(number, tableCount),
    tableCount,
    preloaded: { rows, groups },
    transactionCount: 0,
    insertCount: 0,
    newest: ids.map((id) => ({ id, group: id % groups })),
    reusable: [],
    bulk: [],
  };
}

export function afterSending(dataset: Dataset, txn: readonly MicroOp[]): Dataset {
  const { bulk, insertCount, reusable, transactionCount } = dataset;
  const inserted = idsIn(txn, "insert");
  return {
    ...dataset,
    transactionCount: transactionCount + 1,
    insertCount: insertCount + inserted.length,
    reusable: reusable.filter((id) => !inserted.includes(id)),
    bulk: idsIn(txn, "delete")[0] === bulk[0] ? [] : bulk,
  };
}

export function afterCommit(dataset: Dataset, txn: readonly MicroOp[]): Dataset {
  const [inserted, deleted] = [idsIn(txn, "insert"), idsIn(txn, "delete")];
  const isBulk = txn.length >= ROWS_PER_GROUP && txn.every(([f]) => f === txn[0]?.[0]);
  if (isBulk) return inserted.length > 0 ? { ...dataset, bulk: inserted } : dataset;
  const added = txn.flatMap((it) => (it[0] === "insert" ? { id: it[1], group: it[2][0] } : []));
  const kept = dataset.newest.filter(({ id }) => !deleted.includes(id));
  return {
    ...dataset,
    newest: [...kept, ...added].slice(-REMEMBERED_ROWS),
    reusable: deleted.length > 0 ? deleted : dataset.reusable,
  };
}

function idsIn(txn: readonly MicroOp[], f: "insert" | "delete"): readonly number[] {
  return txn.flatMap((it) => (it[0] === f ? it[1] : []));
}
