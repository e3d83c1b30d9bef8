import {
  type Counterexample,
  type Element,
  fifoQueue,
  type Model,
  type QueueInput,
  type QueueOptions,
  type QueueOutput,
  type StackInput,
  stack,
  type UnorderedQueueState,
  unorderedQueue,
} from "porcupine-ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import type { Json } from "../../core/values/json.ts";
import { JsonNumbers } from "../../core/values/json-numbers.ts";
import { type Exchange, initialElements, type Keyed, perKey, wrongValue } from "./per-key.ts";
import type { Subject } from "./subject.ts";
import { unknownOperation } from "./translate.ts";

/** Anomaly names for queues of distinct elements. They match the set anomalies where the meaning is the same. */
export const QUEUE_ANOMALIES: Readonly<
  Record<NonNullable<AnyCounterexample["violation"]>, string>
> = {
  "thin-air": "thin-air-read",
  early: "thin-air-read",
  twice: "duplicated-element",
  overtaken: "reordered-elements",
  lost: "reordered-elements",
  "never-empty": "false-empty",
};

type AnyCounterexample = Counterexample<unknown, unknown, unknown>;

/**
 * One queue per key. An enqueue is invoked with the element, and a dequeue completes with it. A dequeue that returns
 * null or fails with "empty" found the queue empty. Other failures are ignored. An indeterminate dequeue may name an
 * element in `observed`, which means that it took either that element or none.
 */
export function fifoQueueSubject(
  history: History,
  initial: Json,
): Subject<readonly Element[], Keyed<QueueInput>, QueueOutput> {
  return queueSubject(history, "fifo-queue", initial, fifoQueue);
}

/** Like {@link fifoQueueSubject}, but elements may be dequeued in any order. */
export function unorderedQueueSubject(
  history: History,
  initial: Json,
): Subject<UnorderedQueueState, Keyed<QueueInput>, QueueOutput> {
  return queueSubject(history, "unordered-queue", initial, unorderedQueue);
}

/** One stack per key. Push and pop are recorded like enqueue and dequeue. The initial value lists the top last. */
export function stackSubject(
  history: History,
  initial: Json,
): Subject<readonly Element[], Keyed<StackInput>, QueueOutput> {
  const values = new JsonNumbers();
  const model = stack(optionsOf("stack", initial, values));
  return perKey<readonly Element[], StackInput, QueueOutput>(history, model, (operation) => {
    const { f } = operation.invoke;
    if (f === "push") return put(operation, { f, value: elementOf(operation, values) });
    if (f === "pop") return take(operation, { f }, values);
    throw unknownOperation(operation.invoke, "stack", ["push", "pop"]);
  });
}

function queueSubject<State>(
  history: History,
  name: string,
  initial: Json,
  modelOf: (options: QueueOptions) => Model<State, QueueInput, QueueOutput>,
): Subject<State, Keyed<QueueInput>, QueueOutput> {
  const values = new JsonNumbers();
  const model = modelOf(optionsOf(name, initial, values));
  return perKey<State, QueueInput, QueueOutput>(history, model, (operation) => {
    const { f } = operation.invoke;
    if (f === "enqueue") return put(operation, { f, value: elementOf(operation, values) });
    if (f === "dequeue") return take(operation, { f, ...aboutToTake(operation, values) }, values);
    throw unknownOperation(operation.invoke, name, ["enqueue", "dequeue"]);
  });
}

function optionsOf(name: string, initial: Json, values: JsonNumbers): QueueOptions {
  return {
    initial: initialElements(name, initial).map((element) => values.numberOf(element)),
    describeValue: (value) => values.textOf(value as number),
  };
}

function elementOf({ invoke }: HistoryOperation, values: JsonNumbers): number {
  if (invoke.value !== null) return values.numberOf(invoke.value);
  throw wrongValue(invoke, invoke.value, "an element other than null, which means empty");
}

function put<Input>(
  operation: HistoryOperation,
  input: Input,
): Exchange<Input, QueueOutput> | null {
  return outcomeOf(operation) === "fail" ? null : { input, output: null };
}

function aboutToTake(
  { completion }: HistoryOperation,
  values: JsonNumbers,
): { readonly of?: Element } {
  const { type, observed = null } = completion ?? {};
  return type === "info" && observed !== null ? { of: values.numberOf(observed) } : {};
}

function take<Input>(
  operation: HistoryOperation,
  input: Input,
  values: JsonNumbers,
): Exchange<Input, QueueOutput> | null {
  const { completion } = operation;
  if (completion === null || completion.type === "info") return { input };
  if (completion.type === "fail")
    return errorName(completion) === "empty" ? { input, output: null } : null;
  return { input, output: completion.value === null ? null : values.numberOf(completion.value) };
}
