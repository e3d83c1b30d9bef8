import type { Model, QueueAction } from "../model.ts";
import { asJson, type ValueOptions } from "./values.ts";

/** An element of a queue or stack. Null is reserved for "empty". */
export type Element = string | number | boolean;

export type QueueInput =
  | { readonly f: "enqueue"; readonly value: Element }
  | {
      readonly f: "dequeue";
      /** For a dequeue that never returned: the element that it took, if it took effect. Default: any element. */
      readonly of?: Element;
    };

/** A dequeue returns an element, or null if the queue was empty. The output of an enqueue is ignored. */
export type QueueOutput = Element | null;

export interface QueueOptions extends ValueOptions {
  /** The initial elements, front first. Default: empty. */
  readonly initial?: readonly Element[];
}

/**
 * A first-in, first-out queue.
 *
 * A dequeue that never returned may have removed the front element, which is then lost. If the dequeue names an element
 * in `of`, it removed that element or had no effect.
 */
export function fifoQueue({
  initial = [],
  describeValue = asJson,
}: QueueOptions = {}): Model<readonly Element[], QueueInput, QueueOutput> {
  return {
    name: "fifo-queue",
    init: initial,
    step(state, input, output) {
      if (input.f === "enqueue") return [...state, input.value];
      const front = state[0] ?? null;
      const taken = takenBy(input, output);
      if (taken !== undefined && taken !== front) return null;
      return front === null ? state : state.slice(1);
    },
    stateKey: (state) => JSON.stringify(state),
    readOnly: (input, output) => input.f === "dequeue" && output === null,
    inputKey: (input) => JSON.stringify(input),
    ...(initial.length === 0 && { queue: { action: actionOf, describeValue } }),
    describeOperation: (input, output) => describeQueueOperation(input, output, describeValue),
    describeState: (state) => `[${state.map(describeValue).join(", ")}]`,
  };
}

function actionOf(input: QueueInput, output: QueueOutput | undefined): QueueAction {
  if (input.f === "enqueue") return { kind: "enqueue", value: input.value };
  return output === null
    ? { kind: "empty" }
    : { kind: "dequeue", value: takenBy(input, output) ?? null };
}

/** The element that a dequeue took. Null if the queue was empty, undefined if unknown. */
export function takenBy(
  { of }: Extract<QueueInput, { f: "dequeue" }>,
  output: QueueOutput | undefined,
): QueueOutput | undefined {
  return output === undefined ? of : output;
}

export function describeQueueOperation(
  input: QueueInput,
  output: QueueOutput | undefined,
  format: (value: Element) => string,
): string {
  if (input.f === "enqueue") return `enqueue ${format(input.value)}`;
  if (output === undefined)
    return input.of === undefined ? "dequeue" : `dequeue of ${format(input.of)}`;
  return `dequeue -> ${output === null ? "empty" : format(output)}`;
}
