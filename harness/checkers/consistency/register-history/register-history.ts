import type { NodeId, TimeNs } from "../../../core/ids.ts";
import type { Json } from "../../../core/values/json.ts";
import type { Positions } from "../../../core/verdicts/render.ts";

/** The id of the write that a read observed, or `INITIAL` or `THIN_AIR`. */
export type WriterId = number;

/** The read returned the initial value. */
export const INITIAL = -1;

/** The read returned a value that no operation wrote. */
export const THIN_AIR = -2;

/** A read, a write (including a delete), or both (a successful compare-and-set). */
export interface RegisterOp {
  /** The index in {@link RegisterHistory.ops}. */
  readonly id: number;
  readonly session: number;
  /** The index in {@link RegisterHistory.keys}. */
  readonly key: number;
  readonly f: "read" | "write" | "cas" | "delete";
  /** The write that this operation observed, or null if it does not read. */
  readonly reads: WriterId | null;
  /** It found its key missing, which has several possible sources. `reads` is then void: see `checkOpenReads`. */
  readonly isOpen?: boolean;
  /** It is a refused create or cas, or a delete that says whether it found its key: see `checkVagueReads`. */
  readonly isVague?: true;
  /** Set if an open read found any value but this one. */
  readonly valueNotRead?: Json;
  readonly writes: boolean;
  /** Null when it does not read. */
  readonly valueRead: Json;
  /** Null when it does not write. */
  readonly valueWritten: Json;
  /** The history index of the invocation. */
  readonly callLine: number;
  /** The history index of the completion, or Infinity if the outcome is indeterminate. */
  readonly returnLine: number;
  readonly callNs: TimeNs;
  /** Infinity if the outcome is indeterminate. */
  readonly returnNs: TimeNs;
  /** The node that responded, if recorded. */
  readonly node?: NodeId;
}

/**
 * A register history in the form that the consistency checkers use. It omits failed operations and incomplete reads. It
 * includes an indeterminate write or cas if and only if some operation may have read its value.
 */
export interface RegisterHistory {
  /** Keys by number. A history without keys has one: null. */
  readonly keys: readonly Json[];
  /**
   * Operation ids in program order. A session is a process. It ends at an indeterminate operation, and later operations
   * of the same client form a new session.
   */
  readonly sessions: readonly (readonly number[])[];
  /** In invocation order. */
  readonly ops: readonly RegisterOp[];
  /** Reads of values that no operation can have written. */
  readonly thinAir: readonly ThinAirRead[];
  /** The initial value of every key. Default: null. */
  readonly initial?: Json;
  /** Whether a delete found its key, by its `callLine`. */
  readonly deleteResults?: ReadonlyMap<number, boolean>;
  /** Where the operations are in their file. */
  readonly positions: Positions;
}

export interface ThinAirRead {
  /** The id of the read. */
  readonly id: number;
  /** The history index of a failed write of that value, or null if no client tried to write it. */
  readonly failedWriteLine: number | null;
}

/** Some reads have more than one possible writer, so no model can be confirmed. */
export interface Ambiguous {
  /** The reason, in one sentence. */
  readonly ambiguous: string;
}

export function isAmbiguous(outcome: RegisterHistory | Ambiguous): outcome is Ambiguous {
  return "ambiguous" in outcome;
}
