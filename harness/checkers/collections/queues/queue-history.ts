import { elementsOf } from "../../../core/exact.ts";
import { type History, type Operation, outcomeOf } from "../../../core/history.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { canonicalJson, type Json } from "../../../core/json.ts";
import { errorName, type Op } from "../../../core/op.ts";
import { unknownHere, wrongLine } from "../../../core/wrong-line.ts";
import type { Moment } from "../sets/set-history.ts";

/** An enqueue that did not certainly fail. */
export interface Enqueue {
  readonly call: Moment;
  /** Null: it was not acknowledged. */
  readonly acknowledged: Moment | null;
}

/** A dequeue that may have done something, or a drain, which takes out elements until there are none. */
export interface Dequeue {
  readonly f: "dequeue" | "drain";
  readonly call: Moment;
  /** Null: nobody knows whether it happened. */
  readonly end: Moment | null;
  readonly process: Op["process"];
  readonly node: string | undefined;
}

/** One that came back. */
export type EndedDequeue = Dequeue & { readonly end: Moment };

/** What was done with one element; equal elements are one. Lists are in the order of the calls. */
export interface QueuedElement {
  readonly element: Json;
  readonly enqueues: readonly Enqueue[];
  /** The call and the end of an enqueue that certainly failed; null when none did. */
  readonly failed: readonly [number, number] | null;
  readonly dequeues: readonly EndedDequeue[];
  /** How many dequeues without an end were about to take it. */
  readonly claimants: number;
}

/** What clients did to one queue. Lists are in the order of the calls. */
export interface QueueHistory {
  readonly key: Json | undefined;
  readonly elements: readonly QueuedElement[];
  /** Those that found nothing. */
  readonly empties: readonly EndedDequeue[];
  /** Dequeues without an end that may have taken anything. */
  readonly open: readonly Dequeue[];
  /** Those that took out elements until there were none. */
  readonly drains: readonly EndedDequeue[];
  /** Whether one of those has no end, and may have taken out any number. */
  readonly hasOpenDrain: boolean;
  /** When the last enqueue ended, well or not, as far as its client knows. */
  readonly lastEnqueueNs: TimeNs;
}

/** @throws UsageError for an operation that is no `enqueue`, `dequeue` or `drain`. */
export function queueHistories(history: History): readonly QueueHistory[] {
  return [...history.byKey()].map(([key, operations]) => queueHistory(key, operations));
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };
type OpenElement = Writable<QueuedElement> & {
  readonly enqueues: Enqueue[];
  readonly dequeues: EndedDequeue[];
};

class Book {
  readonly #elements = new Map<string, OpenElement>();
  readonly empties: EndedDequeue[] = [];
  readonly open: Dequeue[] = [];
  readonly drains: EndedDequeue[] = [];
  hasOpenDrain = false;
  lastEnqueueNs = 0;

  get elements(): readonly QueuedElement[] {
    return [...this.#elements.values()];
  }

  element(element: Json): OpenElement {
    const name = canonicalJson(element);
    const known = this.#elements.get(name);
    if (known) return known;
    const made = { element, enqueues: [], failed: null, dequeues: [], claimants: 0 };
    this.#elements.set(name, made);
    return made;
  }
}

function queueHistory(key: Json | undefined, operations: readonly Operation[]): QueueHistory {
  const book = new Book();
  for (const operation of operations) {
    const { invoke } = operation;
    if (invoke.f === "enqueue") noteEnqueue(book, operation);
    else if (invoke.f === "dequeue") noteDequeue(book, operation);
    else if (invoke.f === "drain") noteDrain(book, operation);
    else throw unknownHere(invoke, "It judges queues: operations enqueue, dequeue and drain.");
  }
  const { drains, elements, empties, hasOpenDrain, lastEnqueueNs, open } = book;
  return { key, elements, empties, open, drains, hasOpenDrain, lastEnqueueNs };
}

function noteEnqueue(book: Book, operation: Operation): void {
  const { invoke, completion } = operation;
  const own = book.element(invoke.value);
  const end = completion ?? invoke;
  book.lastEnqueueNs = Math.max(book.lastEnqueueNs, end.time);
  const outcome = outcomeOf(operation);
  if (outcome === "fail") own.failed ??= [invoke.index, end.index];
  else own.enqueues.push({ call: at(invoke), acknowledged: outcome === "ok" ? at(end) : null });
}

function noteDequeue(book: Book, operation: Operation): void {
  const { invoke, completion } = operation;
  const { process } = invoke;
  const outcome = outcomeOf(operation);
  const own = { f: "dequeue" as const, call: at(invoke), process, node: completion?.node };
  if (completion === null || outcome === "info") {
    const { observed = null } = completion ?? {};
    if (observed === null) book.open.push({ ...own, end: null });
    else book.element(observed).claimants++;
    return;
  }
  const ended = { ...own, end: at(completion) };
  const foundNothing =
    outcome === "ok" ? completion.value === null : errorName(completion) === "empty";
  if (foundNothing) book.empties.push(ended);
  else if (outcome === "ok") book.element(completion.value).dequeues.push(ended);
}

/** As Jepsen records it: one operation that took out a list of elements, and ended when it found nothing more. */
function noteDrain(book: Book, operation: Operation): void {
  const { completion, invoke } = operation;
  const outcome = outcomeOf(operation);
  if (outcome === "fail") return;
  if (outcome === "info" || completion === null) {
    book.hasOpenDrain = true;
    return;
  }
  const elements = elementsOf(completion.value);
  if (elements === null) {
    const what = `a drain of a queue gave ${canonicalJson(completion.value)}`;
    throw wrongLine(completion, what, "It must be the list of all elements that it took out.");
  }
  const ended: EndedDequeue = {
    f: "drain",
    call: at(invoke),
    end: at(completion),
    process: invoke.process,
    node: completion.node,
  };
  for (const element of elements) book.element(element).dequeues.push(ended);
  book.drains.push(ended);
}

function at({ index, time }: Op): Moment {
  return { line: index, ns: time };
}
