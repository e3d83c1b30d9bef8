import type { NodeId, Process, TimeNs } from "../ids.ts";
import type { Json } from "../values/json.ts";

export const OP_TYPES = ["invoke", "ok", "fail", "info"] as const;

/**
 * `invoke` starts an operation, and exactly one other type completes it. `ok`: it took effect. `fail`: it did not.
 * `info`: it may take effect at any later time, so it stays concurrent forever.
 */
export type OpType = (typeof OP_TYPES)[number];

export function isOpType(type: unknown): type is OpType {
  return type === "invoke" || type === "ok" || type === "info" || type === "fail";
}

/** One line of a history. */
export interface Op {
  readonly index: number;
  readonly time: TimeNs;
  readonly process: Process;
  readonly type: OpType;
  readonly f: string;
  readonly key?: Json;
  readonly value: Json;
  /** The node that the client sent the request to. */
  readonly node?: NodeId;
  /** Why the operation failed or is indeterminate. */
  readonly error?: Json;
  /**
   * For a failed cas, the value it found, which counts as a read. For an indeterminate dequeue, the element it would
   * take.
   */
  readonly observed?: Json;
  /** In a file: what a successful write, create or delete returned, if its meaning is not known. */
  readonly result?: Json;
  /** In a file: the value that a successful write or delete replaced. */
  readonly previous?: Json;
  /** Marks a read that the test made after the system had recovered (Jepsen's `:final? true`). */
  readonly final?: true;
  /** Marks an `assign` that rewinds a log's consumer (Jepsen's `:seek-to-beginning? true`). */
  readonly seekToBeginning?: true;
  /** The rebalances of a log's consumer during the operation (Jepsen's `:rebalance-log`). */
  readonly rebalanceLog?: Json;
  /** The 1-based line in the source file. Default: `index + 1`, as in the files that runs write. */
  readonly line?: number;
  /**
   * The index of its record in the file's array of records, from 0. Readers set it only for files in which several records share
   * a line, such as a JSON array on one line. Messages then name this index instead of the line.
   */
  readonly arrayIndex?: number;
}

/** Where an operation is in its file. Every `Op` is one. */
export interface Position {
  readonly index: number;
  readonly line?: number | undefined;
  readonly arrayIndex?: number | undefined;
}

/** `line 7`, or `array index 6` where several operations share a line. Findings use `opRef` (text.ts) instead. */
export function positionText(op: Position): string {
  return op.arrayIndex === undefined ? `line ${lineOf(op)}` : `array index ${op.arrayIndex}`;
}

/** The 1-based line of an operation in its file. */
export function lineOf(op: Position): number {
  return op.line ?? op.index + 1;
}

/** An error is either a name or an array that starts with a name. */
export function errorName({ error }: { readonly error?: Json | undefined }): Json | undefined {
  return Array.isArray(error) ? (error as readonly Json[])[0] : error;
}

/** An operation for a client or the nemesis to execute. */
export interface Invocation {
  readonly process: Process;
  readonly f: string;
  readonly key?: Json;
  readonly value: Json;
}

/** The outcome that a client reports. `value` defaults to the invocation's value. */
export interface Completion {
  readonly type: "ok" | "fail" | "info";
  readonly value?: Json;
  readonly node?: NodeId;
  readonly error?: Json;
  readonly observed?: Json;
}
