import type { Json } from "../../core/json.ts";
import type { EntrySink } from "./format.ts";

/** What a transaction did with one key. */
export type MicroOperation = readonly ["r" | "w", Json, Json];

/** A transaction of a format that knows sessions, and no time. */
export interface SessionTransaction {
  /** Where it begins in the file. */
  readonly line: number;
  readonly operations: readonly MicroOperation[];
  /** Whether it was rolled back. */
  readonly isAborted?: boolean;
}

/**
 * Enters sessions of transactions: each session becomes a process, each transaction one `txn`.
 *
 * Without times, transaction n of each session stands beside transaction n of the others, and the history knows that this means
 * nothing.
 */
export function enterSessions(
  sessions: readonly (readonly SessionTransaction[])[],
  sink: EntrySink,
): void {
  sink.withoutRealTime();
  const whole = sessions.filter(({ length }) => length > 0);
  const longest = whole.reduce((most, { length }) => Math.max(most, length), 0);
  for (let turn = 0; turn < longest; turn++)
    for (const type of ["invoke", "ok"] as const)
      for (const [process, session] of whole.entries()) {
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
