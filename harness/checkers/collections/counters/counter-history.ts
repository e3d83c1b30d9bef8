import { type History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import { unknownHere, wrongLine } from "../../../core/history/wrong-line.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { wholeNumberOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { isFinalRead, isRead } from "../../final-reads.ts";

/** An add that succeeded or is indeterminate. */
export interface CounterAdd {
  readonly delta: bigint;
  readonly callLine: number;
  /** Infinity if the add is indeterminate. */
  readonly endLine: number;
}

/** A successful read. */
export interface CounterRead {
  readonly value: bigint;
  readonly callLine: number;
  readonly endLine: number;
  readonly callNs: TimeNs;
  /** Whether the history marks it as final. */
  readonly isFinal: boolean;
  readonly process: Op["process"];
  readonly node: string | undefined;
}

/** The operations on one counter, in invocation order. */
export interface CounterHistory {
  readonly key: Json | undefined;
  readonly adds: readonly CounterAdd[];
  readonly reads: readonly CounterRead[];
  /** When the last add completed, with any outcome. */
  readonly lastChangeNs: TimeNs;
}

/** The sign of each operation that changes a counter by its value, or by 1 if it has none. */
const STEPS: ReadonlyMap<string, bigint> = new Map([
  ...["inc", "incr", "increment"].map((f) => [f, 1n] as const),
  ...["dec", "decr", "decrement"].map((f) => [f, -1n] as const),
]);

/** @throws UsageError for an unknown operation or a value that is not an integer. */
export function counterHistories(history: History): readonly CounterHistory[] {
  return [...history.byKey()].map(([key, operations]) => counterHistory(key, operations));
}

function counterHistory(key: Json | undefined, operations: readonly Operation[]): CounterHistory {
  const adds: CounterAdd[] = [];
  const reads: CounterRead[] = [];
  let lastChangeNs = 0;
  for (const operation of operations) {
    const { invoke, completion } = operation;
    if (invoke.f === "add" || STEPS.has(invoke.f)) {
      lastChangeNs = Math.max(lastChangeNs, (completion ?? invoke).time);
      if (outcomeOf(operation) !== "fail") adds.push(addOf(operation));
    } else if (!isRead(invoke.f)) {
      throw unknownHere(
        invoke,
        "Counters have the operations add, incr, decr, read and final-read.",
      );
    } else if (completion?.type === "ok") {
      reads.push(readOf(invoke, completion, isFinalRead(operation)));
    }
  }
  return { key, adds, reads, lastChangeNs };
}

function addOf(operation: Operation): CounterAdd {
  const { invoke, completion } = operation;
  const isAcknowledged = outcomeOf(operation) === "ok" && completion !== null;
  return {
    delta: deltaOf(invoke),
    callLine: invoke.index,
    endLine: isAcknowledged ? completion.index : Number.POSITIVE_INFINITY,
  };
}

function deltaOf(invoke: Op): bigint {
  const sign = STEPS.get(invoke.f);
  if (sign === undefined) return integerValue(invoke);
  const amount = invoke.value === null ? 1n : integerValue(invoke);
  if (sign > 0n || amount >= 0n) return sign * amount;
  const hint = "Give a decrement a positive amount, or record it as an add of a negative amount.";
  throw wrongLine(invoke, `the direction of '${invoke.f}' by ${amount} is ambiguous`, hint);
}

function readOf(invoke: Op, completion: Op, isFinal: boolean): CounterRead {
  return {
    // Many stores have no value for a counter until its first add.
    value: completion.value === null ? 0n : integerValue(completion),
    isFinal,
    callLine: invoke.index,
    endLine: completion.index,
    callNs: invoke.time,
    process: invoke.process,
    node: completion.node,
  };
}

function integerValue(op: Op): bigint {
  const number = wholeNumberOf(op.value);
  if (number !== null) return number;
  const what = `the '${op.type}' of ${op.f} has the value ${canonicalJson(op.value)}`;
  const hint = "The value of an add or a read of a counter must be an integer.";
  throw wrongLine(op, what, hint);
}
