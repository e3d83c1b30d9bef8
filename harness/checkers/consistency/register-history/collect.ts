import { type History, type Operation, outcomeOf } from "../../../core/history.ts";
import type { Process } from "../../../core/ids.ts";
import { canonicalJson, type Json } from "../../../core/json.ts";
import type { Positions } from "../../../core/render.ts";
import { JsonNumbers } from "../../json-numbers.ts";
import {
  casValues,
  deletedValue,
  foundOtherValue,
  unknownOperation,
} from "../../linearizability/translate.ts";

/** An operation that took effect or may have, before reads are matched to writes. */
export interface Collected {
  readonly operation: Operation;
  readonly f: "read" | "write" | "cas" | "delete";
  readonly key: number;
  readonly session: number;
  /** The {@link keyedText} of the value read, or null if the operation does not read. */
  readonly readText: string | null;
  readonly valueRead: Json;
  /** The {@link keyedText} of the value written, or null if the operation does not write. */
  readonly writtenText: string | null;
  readonly valueWritten: Json;
  /** Whether the outcome is indeterminate. */
  readonly isUncertain: boolean;
}

export interface Collection {
  readonly keys: readonly Json[];
  /** In invocation order. */
  readonly operations: readonly Collected[];
  readonly sessionCount: number;
  /** The history indexes of writes that definitely failed, by {@link keyedText}. */
  readonly failedWrites: ReadonlyMap<string, number>;
  readonly positions: Positions;
}

/** A lookup string for a key and a value. */
export function keyedText(key: number, value: Json): string {
  return `${key} ${canonicalJson(value)}`;
}

/** @throws UsageError for an operation that registers do not support. */
export function collectOperations(history: History, initial: Json): Collection {
  const deleted = deletedValue(history, initial);
  const keys = new JsonNumbers();
  const sessions = new Sessions();
  const failedWrites = new Map<string, number>();
  const operations: Collected[] = [];
  for (const operation of history.operations) {
    const { invoke } = operation;
    const key = keys.numberOf(invoke.key ?? null);
    const draft = draftOf(operation, key, deleted);
    const session = sessions.of(invoke.process, outcomeOf(operation) === "info");
    if (draft !== null) operations.push({ operation, key, session, ...draft });
    else noteFailure(failedWrites, operation, key);
  }
  return {
    keys: keys.values,
    operations,
    sessionCount: sessions.count,
    failedWrites,
    positions: history,
  };
}

type Draft = Omit<Collected, "operation" | "key" | "session">;

const NO_READ = { readText: null, valueRead: null } as const;
const NO_WRITE = { writtenText: null, valueWritten: null } as const;

/** Returns null for an operation that had no effect and observed nothing. */
function draftOf(operation: Operation, key: number, deleted: Json): Draft | null {
  const { invoke, completion } = operation;
  const outcome = outcomeOf(operation);
  const isUncertain = outcome === "info";
  switch (invoke.f) {
    case "read": {
      if (outcome !== "ok" || completion === null) return null;
      return { f: "read", ...reading(key, completion.value), ...NO_WRITE, isUncertain };
    }
    case "write":
      if (outcome === "fail") return null;
      return { f: "write", ...NO_READ, ...writing(key, invoke.value), isUncertain };
    case "delete":
      if (outcome === "fail") return null;
      return { f: "delete", ...NO_READ, ...writing(key, deleted), isUncertain };
    case "cas": {
      const [from, to] = casValues(invoke);
      if (outcome !== "fail")
        return { f: "cas", ...reading(key, from), ...writing(key, to), isUncertain };
      const observed = completion?.observed;
      if (observed === undefined || !foundOtherValue(operation)) return null;
      return { f: "read", ...reading(key, observed), ...NO_WRITE, isUncertain };
    }
    default:
      throw unknownOperation(invoke, "register", ["read", "write", "cas", "delete"]);
  }
}

function reading(key: number, value: Json): Pick<Draft, "readText" | "valueRead"> {
  return { readText: keyedText(key, value), valueRead: value };
}

function writing(key: number, value: Json): Pick<Draft, "writtenText" | "valueWritten"> {
  return { writtenText: keyedText(key, value), valueWritten: value };
}

/** Records a failed write, so that a read of its value is reported as an aborted read. */
function noteFailure(failedWrites: Map<string, number>, operation: Operation, key: number): void {
  const { invoke } = operation;
  if (invoke.f === "read" || invoke.f === "delete" || outcomeOf(operation) !== "fail") return;
  const value = invoke.f === "write" ? invoke.value : casValues(invoke)[1];
  failedWrites.set(keyedText(key, value), invoke.index);
}

class Sessions {
  count = 0;
  readonly #open = new Map<Process, number>();

  /** Returns the session of a process's next operation. An indeterminate operation ends its session. */
  of(process: Process, isLast: boolean): number {
    const session = this.#open.get(process) ?? this.count++;
    if (isLast) this.#open.delete(process);
    else this.#open.set(process, session);
    return session;
  }
}
