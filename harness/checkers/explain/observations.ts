import type { Operation } from "../../core/history/history.ts";
import { canonicalJson, type Json, jsonEqual, membersOf } from "../../core/values/json.ts";

/** Whether an operation saw a write (true), missed it (false), or says nothing about it (null). */
export type Observer = (operation: Operation) => boolean | null;

/**
 * Returns how later operations bear on an acknowledged write. Null if `write` is not one.
 * @param witness the last operation of a counterexample, which is known to contradict something.
 */
export function observerOf(
  write: Operation,
  witness: Operation,
  all: readonly Operation[],
): Observer | null {
  if (write.completion?.type !== "ok") return null;
  const { f, key, value } = write.invoke;
  switch (f) {
    case "add":
    case "broadcast":
      return onKey(key, (read) => (Array.isArray(read) ? includes(read, value) : null));
    case "write":
      return onKey(key, registerObserver(value, witness));
    case "cas":
      return onKey(key, registerObserver(Array.isArray(value) ? value[1] : null, witness));
    case "enqueue":
      return queueObserver(write, all);
    case "send":
      return logObserver(write, witness);
    case "txn":
      return transactionObserver(value, witness);
    default:
      return null;
  }
}

/** The micro-operations of a transaction, or none for any other value. */
export function microOperations(value: Json | undefined): readonly (readonly Json[])[] {
  return Array.isArray(value) ? value.filter(Array.isArray) : [];
}

function onKey(key: Json | undefined, sees: (value: Json) => boolean | null): Observer {
  return ({ completion, invoke }) => {
    const isRead = invoke.f === "read" || invoke.f === "final-read";
    if (!isRead || completion?.type !== "ok") return null;
    return jsonEqual(invoke.key ?? null, key ?? null) ? sees(completion.value) : null;
  };
}

/** Other values may come from concurrent writes, so only the value that the witness read counts against the write. */
function registerObserver(written: Json, witness: Operation): (read: Json) => boolean | null {
  return (read) => {
    if (jsonEqual(read, written)) return true;
    return jsonEqual(read, witness.completion?.value ?? null) ? false : null;
  };
}

/** A dequeue misses an element if it finds the queue empty, or takes an element that was enqueued later. */
function queueObserver({ completion, invoke }: Operation, all: readonly Operation[]): Observer {
  const isOn = (f: string, { invoke: other }: Operation): boolean =>
    other.f === f && jsonEqual(other.key ?? null, invoke.key ?? null);
  const later = new Set(
    all
      .filter((it) => isOn("enqueue", it) && it.invoke.index > (completion?.index ?? 0))
      .map((it) => canonicalJson(it.invoke.value)),
  );
  return (operation) => {
    if (!isOn("dequeue", operation) || operation.completion?.type !== "ok") return null;
    const taken = operation.completion.value;
    if (jsonEqual(taken, invoke.value)) return true;
    return taken === null || later.has(canonicalJson(taken)) ? false : null;
  };
}

/**
 * A poll misses a message if it passes the message's offset without returning it, and a send does if it gets the same
 * offset. A poll may return nothing at any time, so a poll that stops short counts only if it is the witness.
 */
function logObserver({ completion, invoke }: Operation, witness: Operation): Observer | null {
  const offset = offsetOf(completion?.value);
  if (offset === null) return null;
  const log = String(invoke.key);
  return (operation) => {
    if (operation.completion?.type !== "ok") return null;
    const { f, value } = operation.completion;
    if (f === "send")
      return String(operation.invoke.key) === log && offsetOf(value) === offset ? false : null;
    const from = membersOf(membersOf(value).from)[log];
    if (f !== "poll" || typeof from !== "number" || from > offset) return null;
    const pairs = microOperations(membersOf(membersOf(value).msgs)[log]);
    if (pairs.some(([, message = null]) => jsonEqual(message, invoke.value))) return true;
    return operation === witness || pairs.some(([at]) => Number(at) >= offset) ? false : null;
  };
}

/** The offset in the result of a send. */
function offsetOf(result: Json | undefined): number | null {
  return Array.isArray(result) && typeof result[0] === "number" ? result[0] : null;
}

/** Follows the first of the transaction's writes that the witness missed. */
function transactionObserver(txn: Json, witness: Operation): Observer | null {
  const observers = microOperations(txn).flatMap(([f, key = null, value = null]): Observer[] => {
    if (f === "r" || f === "rp") return [];
    const witnessed = readOf(witness, key);
    return [
      (operation) => {
        const read = readOf(operation, key);
        if (read === undefined) return null;
        if (f === "append") return Array.isArray(read) && includes(read, value);
        if (jsonEqual(read, value)) return true;
        return witnessed !== undefined && jsonEqual(read, witnessed) ? false : null;
      },
    ];
  });
  return observers.find((sees) => sees(witness) === false) ?? null;
}

/** The first value that a committed transaction read from a key. */
function readOf({ completion }: Operation, key: Json): Json | undefined {
  if (completion?.type !== "ok") return undefined;
  const reads = microOperations(completion.value);
  return reads.find(([f, other = null]) => f === "r" && jsonEqual(other, key))?.[2];
}

function includes(list: readonly Json[], element: Json): boolean {
  return list.some((each) => jsonEqual(each, element));
}
