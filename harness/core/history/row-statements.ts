// What the workload `rows` asks of a client.

/** `id` is the primary key, `group` has an index, and `version` has none. All are 32-bit integers. */
export type Row = { readonly id: number; readonly group: number; readonly version: number };

/** `create`, `drop` and `scan` are sent alone, need no transaction, and may take ten seconds. */
export type RowStatement = { readonly table: string } & (
  | /** Creates an empty table with its index, in place of any table of that name. */
  { readonly type: "create" }
  /** Drops the table if it exists. */
  | { readonly type: "drop" }
  /** Fails if an id exists. */
  | { readonly type: "insert"; readonly rows: readonly Row[] }
  /** Never creates the row. Returns the number of rows that it found. */
  | { readonly type: "update"; readonly row: Row }
  /** Returns the number of rows that it found. */
  | { readonly type: "delete"; readonly ids: readonly number[] }
  /** Returns a list with the row, or an empty list. */
  | { readonly type: "read"; readonly id: number }
  /** Returns the rows of the group. */
  | { readonly type: "select"; readonly group: number }
  /** Returns all rows, through the index or without it. An index that lags is refreshed first. */
  | { readonly type: "scan"; readonly index: boolean }
  /** Keeps the transaction open. */
  | { readonly type: "pause"; readonly ms: number }
);

/** Null for a statement that returns nothing. */
export type RowResult = readonly Row[] | number | null;

/** The time for `create`, `drop`, `scan`, and an `insert` that fills a new table. */
export const TABLE_TIMEOUT_MS = 10_000;
