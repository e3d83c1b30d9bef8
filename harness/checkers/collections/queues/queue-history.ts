import { type History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import { errorName, type Op } from "../../../core/history/op.ts";
import { unknownHere, wrongLine } from "../../../core/history/wrong-line.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { elementsOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import type { Moment } from "../sets/set-history.ts";

/** An enqueue that succeeded or is indeterminate. */
export interface Enqueue {
  readonly call: Moment;
  /** Null if the enqueue is indeterminate. */
  readonly acknowledged: Moment | null;
}

/**
 * A dequeue that did not fail; a drain, which removes elements until the queue is empty; or a read of a whole log, which
 * still has the dequeued elements.
 */
export interface Dequeue {
  readonly f: "dequeue" | "drain" | "read-log";
  readonly call: Moment;
  /** Null if the operation is indeterminate. */
  readonly end: Moment | null;
  readonly process: Op["process"];
  readonly node: string | undefined;
}

export type EndedDequeue = Dequeue & { readonly end: Moment };

/** The operations on one element, in invocation order. Equal JSON values are the same element. */
export interface QueuedElement {
  readonly element: Json;
  readonly enqueues: readonly Enqueue[];
  /** The invocation and completion indexes of a failed enqueue, if any. */
  readonly failed: readonly [number, number] | null;
  readonly dequeues: readonly EndedDequeue[];
  /** The number of indeterminate dequeues that were about to remove this element. */
  readonly claimants: number;
}

/** The operations on one queue, in invocation order. */
export interface QueueHistory {
  readonly key: Json | undefined;
  readonly elements: readonly QueuedElement[];
  /** Dequeues that found the queue empty. */
  readonly empties: readonly EndedDequeue[];
  /** Indeterminate dequeues that may have removed any element. */
  readonly open: readonly Dequeue[];
  readonly drains: readonly EndedDequeue[];
  /** Whether a drain is indeterminate, and so may have removed any number of elements. */
  readonly hasOpenDrain: boolean;
  /** When the last enqueue completed, with any outcome. */
  readonly lastEnqueueNs: TimeNs;
}

/** @throws UsageError for an operation other than `enqueue`, `dequeue`, `drain` and `read-log`. */
export function queueHistories(history: History): readonly QueueHistory[] {
  return [...history.byKey()].map(([key, operations]) => queueHistory(key, operations));
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };
type OpenElement = Writable<QueuedElement> & {
  readonly enqueues: Enqueue[];
  readonly dequeues: EndedDequeue[];
};

class QueueBuilder {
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
  const builder = new QueueBuilder();
  for (const operation of operations) {
    const { invoke } = operation;
    if (invoke.f === "enqueue") noteEnqueue(builder, operation);
    else if (invoke.f === "dequeue") noteDequeue(builder, operation);
    else if (invoke.f === "drain" || invoke.f === "read-log")
      noteDrain(builder, operation, invoke.f);
    else
      throw unknownHere(invoke, "Queues have the operations enqueue, dequeue, drain and read-log.");
  }
  const { drains, elements, empties, hasOpenDrain, lastEnqueueNs, open } = builder;
  return { key, elements, empties, open, drains, hasOpenDrain, lastEnqueueNs };
}

function noteEnqueue(builder: QueueBuilder, operation: Operation): void {
  const { invoke, completion } = operation;
  const own = builder.element(invoke.value);
  const end = completion ?? invoke;
  builder.lastEnqueueNs = Math.max(builder.lastEnqueueNs, end.time);
  const outcome = outcomeOf(operation);
  if (outcome === "fail") own.failed ??= [invoke.index, end.index];
  else own.enqueues.push({ call: at(invoke), acknowledged: outcome === "ok" ? at(end) : null });
}

function noteDequeue(builder: QueueBuilder, operation: Operation): void {
  const { invoke, completion } = operation;
  const { process } = invoke;
  const outcome = outcomeOf(operation);
  const own = { f: "dequeue" as const, call: at(invoke), process, node: completion?.node };
  if (completion === null || outcome === "info") {
    const { observed = null } = completion ?? {};
    if (observed === null) builder.open.push({ ...own, end: null });
    else builder.element(observed).claimants++;
    return;
  }
  const ended = { ...own, end: at(completion) };
  const foundNothing =
    outcome === "ok" ? completion.value === null : errorName(completion) === "empty";
  if (foundNothing) builder.empties.push(ended);
  else if (outcome === "ok") builder.element(completion.value).dequeues.push(ended);
}

/** Jepsen records a drain as one operation that returns all the elements that it removed. */
function noteDrain(builder: QueueBuilder, operation: Operation, f: "drain" | "read-log"): void {
  const { completion, invoke } = operation;
  const outcome = outcomeOf(operation);
  if (outcome === "fail") return;
  if (outcome === "info" || completion === null) {
    builder.hasOpenDrain ||= f === "drain";
    return;
  }
  const elements = elementsOf(completion.value);
  if (elements === null) {
    const what = `a ${f} of a queue returned ${canonicalJson(completion.value)}`;
    throw wrongLine(
      completion,
      what,
      `A ${f} must return the list of all elements that it ${f === "drain" ? "removed" : "read"}.`,
    );
  }
  const ended: EndedDequeue = {
    f,
    call: at(invoke),
    end: at(completion),
    process: invoke.process,
    node: completion.node,
  };
  for (const { dequeues } of elements.map((element) => builder.element(element)))
    if (f === "drain" || dequeues.length === 0) dequeues.push(ended);
  // No dequeue removes an element from a log, so none explains a missing one.
  if (f === "read-log") builder.open.length = 0;
  builder.drains.push(ended);
}

function at({ index, time }: Op): Moment {
  return { line: index, ns: time };
}
