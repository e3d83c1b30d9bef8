import type { Json } from "../../core/values/json.ts";
import type { EntrySink } from "./format.ts";

/** A read or write of one key within a transaction. */
export type MicroOperation = readonly ["r" | "w", Json, Json];

/** A transaction from a format that has sessions but no times. */
export interface SessionTransaction {
  /** The line on which it starts. */
  readonly line: number;
  readonly operations: readonly MicroOperation[];
  readonly isAborted?: boolean;
}

/**
 * Emits each session as a process and each transaction as a `txn` operation. The nth transactions of all sessions are
 * emitted together, and the history is marked as having no real-time order.
 */
export function enterSessions(
  sessions: readonly (readonly SessionTransaction[])[],
  sink: EntrySink,
): void {
  sink.withoutRealTime();
  const nonEmpty = sessions.filter(({ length }) => length > 0);
  const longest = nonEmpty.reduce((most, { length }) => Math.max(most, length), 0);
  for (let turn = 0; turn < longest; turn++)
    for (const type of ["invoke", "ok"] as const)
      for (const [process, session] of nonEmpty.entries()) {
        const transaction = session[turn];
        if (transaction === undefined) continue;
        const { isAborted = false, line, operations } = transaction;
        const value = operations.map(
          ([f, key, seen]): Json => [f, key, f === "r" && type === "invoke" ? null : seen],
        );
        const end = isAborted ? "fail" : "ok";
        sink.entry({ line, process, type: type === "invoke" ? type : end, f: "txn", value });
      }
}
