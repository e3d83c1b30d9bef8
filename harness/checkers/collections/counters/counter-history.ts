import { wholeNumberOf } from "../../../core/exact.ts";
import { type History, type Operation, outcomeOf } from "../../../core/history.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { canonicalJson, type Json } from "../../../core/json.ts";
import type { Op } from "../../../core/op.ts";
import { unknownHere, wrongLine } from "../../../core/wrong-line.ts";
import { isFinalRead, isRead } from "../../final-reads.ts";

/** An add that did not certainly fail. */
export interface CounterAdd {
  readonly delta: bigint;
  readonly callLine: number;
  /** Infinity: nobody knows whether it happened, or when. */
  readonly endLine: number;
}

/** A read that ended well. */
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

/** What clients did to one counter, in the order of the calls. */
export interface CounterHistory {
  readonly key: Json | undefined;
  readonly adds: readonly CounterAdd[];
  readonly reads: readonly CounterRead[];
  /** When the last add ended, well or not, as far as its client knows. */
  readonly lastChangeNs: TimeNs;
}

/** The sign of each operation that changes a counter by its value, or by 1 if it has none. */
const STEPS: ReadonlyMap<string, bigint> = new Map([
  ...["inc", "incr", "increment"].map((f) => [f, 1n] as const),
  ...["dec", "decr", "decrement"].map((f) => [f, -1n] as const),
]);

/** @throws UsageError for an operation that is no `add` and no `read`, and for values that are no whole numbers. */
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
  const isOver = outcomeOf(operation) === "ok" && completion !== null;
  return {
    delta: deltaOf(invoke),
    callLine: invoke.index,
    endLine: isOver ? completion.index : Number.POSITIVE_INFINITY,
  };
}

function deltaOf(invoke: Op): bigint {
  const sign = STEPS.get(invoke.f);
  if (sign === undefined) return wholeNumber(invoke);
  const amount = invoke.value === null ? 1n : wholeNumber(invoke);
  if (sign > 0n || amount >= 0n) return sign * amount;
  const hint = "Give a decrement a positive amount, or record it as an add of a negative amount.";
  throw wrongLine(invoke, `the direction of '${invoke.f}' by ${amount} is ambiguous`, hint);
}

function readOf(invoke: Op, completion: Op, isFinal: boolean): CounterRead {
  return {
    // Many stores have no value for a counter until its first add.
    value: completion.value === null ? 0n : wholeNumber(completion),
    isFinal,
    callLine: invoke.index,
    endLine: completion.index,
    callNs: invoke.time,
    process: invoke.process,
    node: completion.node,
  };
}

function wholeNumber(op: Op): bigint {
  const number = wholeNumberOf(op.value);
  if (number !== null) return number;
  const what = `'${op.type}' of ${op.f} carries ${canonicalJson(op.value)}`;
  const hint = "What is added to a counter, and what is read from it, is a whole number.";
  throw wrongLine(op, what, hint);
}
