import type { Model, Value } from "../model.ts";
import {
  describeQueueOperation,
  type QueueInput,
  type QueueOptions,
  type QueueOutput,
  takenBy,
} from "./fifo-queue.ts";
import { asJson } from "./values.ts";

export interface UnorderedQueueState {
  /** The elements as sorted JSON, including those that may have been lost. */
  readonly elements: readonly string[];
  /** How many unidentified elements were lost. Either 0, or less than the number of elements. */
  readonly gone: number;
}

/**
 * A multiset: a dequeue takes any element. Duplicates are allowed.
 *
 * A dequeue that never returned took an unknown element. Trying each one would multiply the states, so the model only
 * counts the loss and defers the choice. A later dequeue can take any element while enough others remain to account for
 * the losses, and the queue is empty when all remaining elements are lost ones.
 *
 * An element enqueued after the loss can therefore turn out to be the lost one. This is sound: the dequeue never
 * returned, so it could equally have taken effect after that enqueue. Once all elements are lost, the queue is known to
 * be empty and the count resets, so elements enqueued afterward cannot be the lost ones.
 */
export function unorderedQueue({
  initial = [],
  describeValue = asJson,
}: QueueOptions = {}): Model<UnorderedQueueState, QueueInput, QueueOutput> {
  return {
    name: "unordered-queue",
    init: { elements: initial.map((value) => JSON.stringify(value)).sort(), gone: 0 },
    step,
    stateKey: ({ elements, gone }) => `${gone} ${elements.join()}`,
    readOnly: (input, output) => input.f === "dequeue" && output === null,
    inputKey: (input) => JSON.stringify(input),
    describeOperation: (input, output) => describeQueueOperation(input, output, describeValue),
    describeState({ elements, gone }) {
      const listed = elements.map((text) => describeValue(JSON.parse(text) as Value)).join(", ");
      return `{${listed}}${gone > 0 ? ` with ${gone} of them lost` : ""}`;
    },
  };
}

function step(
  { elements, gone }: UnorderedQueueState,
  input: QueueInput,
  output: QueueOutput | undefined,
): UnorderedQueueState | null {
  if (input.f === "enqueue")
    return { elements: [...elements, JSON.stringify(input.value)].sort(), gone };
  const taken = takenBy(input, output);
  if (taken === undefined) return settled(elements, gone + (elements.length > 0 ? 1 : 0));
  if (taken === null) return elements.length === 0 ? { elements, gone } : null;
  const at = elements.indexOf(JSON.stringify(taken));
  return at < 0 ? null : settled(elements.toSpliced(at, 1), gone);
}

function settled(elements: readonly string[], gone: number): UnorderedQueueState {
  return gone === elements.length ? { elements: [], gone: 0 } : { elements, gone };
}
