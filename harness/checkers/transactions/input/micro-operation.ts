import type { UsageError } from "../../../core/errors.ts";
import type { Op } from "../../../core/history/op.ts";
import { wrongLine } from "../../../core/history/wrong-line.ts";
import { canonicalJson, isJsonArray, type Json, jsonEqual } from "../../../core/values/json.ts";
import { APPEND, READ, type TransactionKind, WRITE } from "./transaction-history.ts";

/** `["r", key, value]`, `["append", key, value]` or `["w", key, value]`. */
export type MicroOperation = readonly [string, Json, Json];

/**
 * The micro-operations that a transaction was invoked with.
 * @throws UsageError with the line and the invalid micro-operation.
 */
export function invokedOperations(invoke: Op, kind: TransactionKind): readonly MicroOperation[] {
  const { value } = invoke;
  if (!isJsonArray(value)) throw notATransaction(invoke, value, kind);
  for (const operation of value)
    if (!isMicroOperation(operation, kind)) throw notATransaction(invoke, operation, kind);
  return value as readonly MicroOperation[];
}

/** Whether a value is a list-append or register transaction, regardless of its operation's `f`. */
export function looksLikeTransaction(value: Json): boolean {
  return (
    isJsonArray(value) &&
    value.length > 0 &&
    value.every(
      (each) => isMicroOperation(each, "list-append") || isMicroOperation(each, "rw-register"),
    )
  );
}

/** Whether a micro-operation is an insert, a delete or a predicate read. */
export function isRowOperation(operation: Json): boolean {
  const f = isJsonArray(operation) && operation[0];
  return f === "insert" || f === "delete" || f === "rp";
}

/** READ, APPEND or WRITE. */
export function kindCodeOf(operation: MicroOperation): number {
  if (operation[0] === "r") return READ;
  return operation[0] === "append" ? APPEND : WRITE;
}

/** The reply as a micro-operation, or null if it does not match the request. */
export function matchingReply(
  request: MicroOperation,
  reply: Json | undefined,
): MicroOperation | null {
  if (!isJsonArray(reply) || reply.length !== 3 || reply[0] !== request[0]) return null;
  if (!isSame(reply[1], request[1])) return null;
  return request[0] === "r" || isSame(reply[2], request[2]) ? (reply as MicroOperation) : null;
}

function isSame(left: Json | undefined, right: Json): boolean {
  return left !== undefined && jsonEqual(left, right);
}

function isMicroOperation(operation: Json, kind: TransactionKind): boolean {
  if (!isJsonArray(operation) || operation.length < 2 || operation.length > 3) return false;
  const [f, key, value = null] = operation;
  if (key === null || key === undefined) return false;
  return f === "r" || (f === WRITERS[kind] && value !== null);
}

const WRITERS: Readonly<Record<TransactionKind, string>> = {
  "list-append": "append",
  "rw-register": "w",
};

function notATransaction(op: Op, value: Json, kind: TransactionKind): UsageError {
  const what = `${canonicalJson(value).slice(0, 120)} is not a valid ${kind} micro-operation`;
  if (isRowOperation(value))
    return wrongLine(
      op,
      `this checker does not support ${canonicalJson(value).slice(0, 120)}`,
      "Use --checker rw-register for inserts, deletes and predicate reads. They cannot be mixed with appends.",
    );
  const others = kind === "rw-register" ? ", or insert, delete and rp" : "";
  const hint = `A transaction is a list of ["r", key, null] and ["${WRITERS[kind]}", key, value]${others}. A written value must not be null.`;
  return wrongLine(op, what, hint);
}
