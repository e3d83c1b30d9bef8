import type { NodeId, Process, TimeNs } from "./ids.ts";
import type { Json } from "./json.ts";

export const OP_TYPES = ["invoke", "ok", "fail", "info"] as const;

/**
 * `invoke` opens an operation; exactly one of the others closes it: `ok` happened, `fail` certainly did not,
 * `info` may happen at any later time, so it stays concurrent for ever.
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
  /** The node that the client spoke to. */
  readonly node?: NodeId;
  /** Why it failed, or why nobody knows. */
  readonly error?: Json;
  /** What a failed cas found instead: that is a read. Of a dequeue that may yet happen: the element that it then takes. */
  readonly observed?: Json;
  /** Marks a read that the test made after the system had recovered (Jepsen's `:final? true`). */
  readonly final?: true;
  /** Where it stands in its file, from 1. Left out: on line `index + 1`, as in the files that runs write. */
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

/** The line of its file that an operation stands on, from 1: what people look up. */
export function lineOf(op: Position): number {
  return op.line ?? op.index + 1;
}

/** An error is a name, or begins with one. */
export function errorName({ error }: { readonly error?: Json | undefined }): Json | undefined {
  return Array.isArray(error) ? (error as readonly Json[])[0] : error;
}

/** What a client, or a nemesis, is asked to do. */
export interface Invocation {
  readonly process: Process;
  readonly f: string;
  readonly key?: Json;
  readonly value: Json;
}

/** How a client says an operation ended. `value` defaults to the invoked one. */
export interface Completion {
  readonly type: "ok" | "fail" | "info";
  readonly value?: Json;
  readonly node?: NodeId;
  readonly error?: Json;
  readonly observed?: Json;
}
