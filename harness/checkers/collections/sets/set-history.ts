import { type History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import { unknownHere, wrongLine } from "../../../core/history/wrong-line.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { elementsOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { JsonNumbers } from "../../../core/values/json-numbers.ts";
import { isFinalRead, isRead } from "../../final-reads.ts";

/** The index and time of a history event. */
export interface Moment {
  readonly line: number;
  readonly ns: TimeNs;
}

/** The adds of one element. Several adds of the same element count as one. */
export interface Adding {
  readonly element: Json;
  /** The first invocation of an add that did not fail. Null if all failed. */
  called: Moment | null;
  /** The first acknowledgment, with the index of its invocation. */
  acknowledged: (Moment & { readonly callLine: number }) | null;
  /** The invocation and completion indexes of a failed add. */
  failed: readonly [number, number] | null;
}

/** A successful read. */
export interface SetRead {
  readonly call: Moment;
  readonly end: Moment;
  readonly process: Op["process"];
  readonly node: string | undefined;
  /** Whether the history marks it as final. */
  readonly isFinal: boolean;
  /** Element numbers, in the order in which the read returned them. */
  readonly elements: Int32Array;
}

/** The operations on one set. Every element has a number, including elements that were read but never added. */
export interface SetHistory {
  readonly key: Json | undefined;
  readonly addings: readonly Adding[];
  /** In invocation order. */
  readonly reads: readonly SetRead[];
  /** When the last add completed, with any outcome. */
  readonly lastChangeNs: TimeNs;
}

/** A broadcast is an add to a set that all nodes share. */
const ADDS: readonly string[] = ["add", "broadcast"];

/** @throws UsageError for an unknown operation, or a read that did not return a list. */
export function setHistories(history: History): readonly SetHistory[] {
  return [...history.byKey()].map(([key, operations]) => setHistory(key, operations));
}

function setHistory(key: Json | undefined, operations: readonly Operation[]): SetHistory {
  const elements = new Elements(
    operations.reduce((sum, { completion }) => sum + sizeOf(completion), 0),
  );
  const reads: SetRead[] = [];
  let lastChangeNs = 0;
  for (const operation of operations) {
    const { invoke, completion } = operation;
    if (ADDS.includes(invoke.f)) {
      noteAdd(elements.adding(invoke.value), operation);
      lastChangeNs = Math.max(lastChangeNs, (completion ?? invoke).time);
    } else if (!isRead(invoke.f)) {
      throw unknownHere(
        invoke,
        "It checks grow-only sets, which have the operations add, read and final-read.",
      );
    } else if (completion?.type === "ok") {
      reads.push({ ...readOf(invoke, completion, elements), isFinal: isFinalRead(operation) });
    }
  }
  return { key, addings: elements.addings, reads, lastChangeNs };
}

/** The number of elements that a read returned. */
function sizeOf(completion: Op | null): number {
  return completion !== null && isRead(completion.f)
    ? (elementsOf(completion.value)?.length ?? 0)
    : 0;
}

function noteAdd(adding: Adding, operation: Operation): void {
  const { invoke, completion } = operation;
  const outcome = outcomeOf(operation);
  if (outcome === "fail") {
    adding.failed ??= [invoke.index, completion?.index ?? invoke.index];
    return;
  }
  adding.called ??= { line: invoke.index, ns: invoke.time };
  if (outcome !== "ok" || completion === null) return;
  const known = adding.acknowledged;
  if (known !== null && known.line < completion.index) return;
  adding.acknowledged = { line: completion.index, ns: completion.time, callLine: invoke.index };
}

function readOf(invoke: Op, completion: Op, elements: Elements): Omit<SetRead, "isFinal"> {
  const { value } = completion;
  // Many stores have no value for a set until its first add.
  const found = value === null ? [] : elementsOf(value);
  if (found === null) {
    const what = `a read of a set returned ${canonicalJson(value)}`;
    throw wrongLine(completion, what, "A read must return the list of all elements.");
  }
  return {
    call: { line: invoke.index, ns: invoke.time },
    end: { line: completion.index, ns: completion.time },
    process: invoke.process,
    node: completion.node,
    elements: elements.numbersOf(found),
  };
}

/**
 * Assigns each distinct JSON value a number. Reads of one set are similar, so predicting that an element has the same
 * successor as in the previous read avoids most hash lookups.
 */
class Elements {
  readonly addings: Adding[] = [];
  readonly #numbers = new JsonNumbers();
  /** By element number: the number of its last successor plus one, or 0 if it had none. */
  #followers = new Int32Array(64);
  /** The number of the first element of the last read, plus one. */
  #first = 0;
  /** Backs the elements of all reads: one large array is much cheaper than many small ones. */
  readonly #buffer: Int32Array;
  #used = 0;

  /** @param capacity the total number of elements in all reads. */
  constructor(capacity: number) {
    this.#buffer = new Int32Array(capacity);
  }

  adding(element: Json): Adding {
    return this.addings[this.numberOf(element)] as Adding;
  }

  numbersOf(elements: readonly Json[]): Int32Array {
    const numbers = this.#buffer.subarray(this.#used, this.#used + elements.length);
    this.#used += elements.length;
    let guess = this.#first - 1;
    let previous = -1;
    for (let at = 0; at < elements.length; at++) {
      const element = elements[at] as Json;
      const isGuessed = guess >= 0 && this.#numbers.values[guess] === element;
      const number = isGuessed ? guess : this.numberOf(element);
      if (!isGuessed) this.#follow(previous, number);
      numbers[at] = number;
      previous = number;
      guess = (this.#followers[number] as number) - 1;
    }
    return numbers;
  }

  numberOf(element: Json): number {
    const number = this.#numbers.numberOf(element);
    if (number === this.addings.length) {
      this.addings.push({ element, called: null, acknowledged: null, failed: null });
      if (number === this.#followers.length) this.#grow();
    }
    return number;
  }

  #follow(previous: number, number: number): void {
    if (previous === -1) this.#first = number + 1;
    else this.#followers[previous] = number + 1;
  }

  #grow(): void {
    const larger = new Int32Array(this.#followers.length * 2);
    larger.set(this.#followers);
    this.#followers = larger;
  }
}
