/** Outcome names, indexed by their code in {@link OperationTable}. `open` means never completed. */
export const OUTCOME_NAMES = ["ok", "fail", "info", "open"] as const;

/** A run's operations in columnar form, in invocation order. */
export interface OperationTable {
  readonly count: number;
  /** The history line of each invocation. */
  readonly index: Uint32Array;
  /** Microseconds since the run began. */
  readonly startUs: Float64Array;
  /** Operations that never completed end when the history does. */
  readonly endUs: Float64Array;
  readonly process: Uint32Array;
  readonly outcome: Uint8Array;
  /** Indexes into `names`. For `key` and `node`, 0 means none. */
  readonly f: Uint32Array;
  readonly key: Uint32Array;
  readonly node: Uint32Array;
  readonly call: Uint32Array;
  readonly result: Uint32Array;
  readonly names: Readonly<Record<NameColumn, readonly string[]>>;
}

export const NAME_COLUMNS = ["f", "key", "node", "call", "result"] as const;
export type NameColumn = (typeof NAME_COLUMNS)[number];
