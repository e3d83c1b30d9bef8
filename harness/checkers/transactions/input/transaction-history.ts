import type { History, Operation } from "../../../core/history/history.ts";
import type { SkippedItem } from "../../../core/history/skipped.ts";
import type { Process } from "../../../core/ids.ts";
import type { Json } from "../../../core/values/json.ts";
import type { PlainAnomaly } from "../anomalies/anomaly.ts";
import { type Observed, Predicate } from "../rows/predicate.ts";

/** What the keys hold: lists that grow (`append`), or registers (`w`). */
export type TransactionKind = "list-append" | "rw-register";

/** Codes of {@link TransactionHistory.outcomes}. */
export const OK = 0;
export const INFO = 1;
export const FAIL = 2;

/** Codes of {@link TransactionHistory.opKinds}. */
export const READ = 0;
export const APPEND = 1;
export const WRITE = 2;

/** A special version: the initial value, before any write. */
export const NIL = -1;
/** A special version: the result of the read is unknown, because the transaction never completed, or the read is open. */
export const UNKNOWN = -2;
/** A special write operation: no operation wrote the version. */
export const NO_WRITE = -1;

/** A response that does not match its request. */
export interface WrongShape {
  readonly transaction: number;
  /** What is wrong with it, with the value. */
  readonly problem: string;
}

/**
 * The transactions of a history, stored as columns of numbers. A version is one value of one key.
 *
 * Transactions are numbered in invocation order, including failed ones, because their writes may have been read.
 * Transaction `t` has the operations `firstOps[t]` to `firstOps[t + 1] - 1`.
 */
export interface TransactionHistory {
  readonly kind: TransactionKind;
  readonly source: History;

  readonly transactionCount: number;
  /** By transaction: {@link OK}, {@link INFO} (may have happened) or {@link FAIL} (certainly did not). */
  readonly outcomes: Uint8Array;
  /** By transaction: the index of its process in `processNames`. */
  readonly processes: Int32Array;
  readonly processNames: readonly Process[];
  /** By transaction: the history index of its invocation. */
  readonly invokedAt: Float64Array;
  /** By transaction: the history index of its completion, or infinity if its outcome is INFO. */
  readonly completedAt: Float64Array;
  /** By transaction: its first operation. One extra entry marks the end of the last transaction. */
  readonly firstOps: Int32Array;

  /** By operation: {@link READ}, {@link APPEND} or {@link WRITE}. */
  readonly opKinds: Uint8Array;
  readonly opTransactions: Int32Array;
  /** By operation: the index of its key in `keys`. */
  readonly opKeys: Int32Array;
  /**
   * By operation: the version written or read, {@link NIL} or {@link UNKNOWN}. For a list read: its last element, or
   * NIL.
   */
  readonly opVersions: Int32Array;
  /** By operation: where the list that it read starts in `elements`. Prefixes of one list share a start. */
  readonly listStarts: Int32Array;
  /** By operation: the length of the list that it read, or -1 if it is not a list read with a known result. */
  readonly listLengths: Int32Array;
  /** The elements of all lists that were read, as versions. */
  readonly elements: Int32Array;

  readonly keys: readonly Json[];
  readonly versionCount: number;
  readonly versionKeys: Int32Array;
  readonly versionValues: readonly Json[];
  /** By version: the first operation that wrote it, or {@link NO_WRITE}. */
  readonly versionWriters: Int32Array;

  /** Pairs of operations that wrote the same version. A read does not show which of the two it saw. */
  readonly duplicateWrites: readonly (readonly [number, number])[];
  readonly wrongShapes: readonly WrongShape[];
  /** Skipped operations, such as those that are not transactions. */
  readonly setAside: readonly SkippedItem[];
  /** Present if the history has inserts, deletes or predicate reads. A delete writes a version whose value is null. */
  readonly rows?: {
    /** By operation. An *open* read fits several versions, so its version is {@link UNKNOWN}. */
    readonly observed: readonly Observed[];
    /** By key: the value of its version {@link NIL}. */
    readonly initialValues: readonly Json[];
    /** By transaction. */
    readonly operations: readonly Operation[];
    /** The reads that no version can explain. */
    readonly anomalies: readonly PlainAnomaly[];
  };
}

/** Whether an operation stands for a row that a predicate read omitted. A row that it returned is an ordinary read. */
export function isOmission({ rows }: TransactionHistory, op: number): boolean {
  return rows?.observed[op] instanceof Predicate;
}
