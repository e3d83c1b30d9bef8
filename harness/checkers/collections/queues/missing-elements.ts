import type { TimeNs } from "../../../core/ids.ts";
import { restOf } from "../../consistency/convergence/settling.ts";
import type {
  Dequeue,
  EndedDequeue,
  Enqueue,
  QueuedElement,
  QueueHistory,
} from "./queue-history.ts";

/** What was acknowledged and did not come out. */
export interface Missing {
  readonly element: QueuedElement;
  readonly enqueue: Enqueue;
}

/** What did not come out of one queue, and how much of it is lost for certain. */
export interface Shortage {
  readonly missing: readonly Missing[];
  /** Dequeues without an end, each of which may have taken one of them. */
  readonly takers: readonly Dequeue[];
  /**
   * The last dequeue that found the queue empty, if it began when all had settled, or a drain that began after the last enqueue had
   * ended; null: what is missing may still be in it.
   */
  readonly drained: EndedDequeue | null;
  /** How many of the missing ones are lost, whatever the takers took. */
  readonly lostCount: number;
}

/**
 * A queue has settled `settleMs` after the last heal and the last end of an enqueue. A dequeue without an end that told what it
 * was about to take excuses that element; one that did not tell excuses any.
 */
export function shortageOf(queue: QueueHistory, healedNs: TimeNs, settleMs: number): Shortage {
  const { settledNs } = restOf(healedNs, queue.lastEnqueueNs, settleMs);
  const missing = queue.elements.flatMap(missingOf);
  const drained =
    queue.drains.findLast(({ call }) => call.line > lastEnqueueLine(queue)) ??
    queue.empties.findLast(({ call }) => call.ns >= settledNs) ??
    null;
  const isExcused = drained === null || queue.hasOpenDrain;
  const lostCount = isExcused ? 0 : Math.max(0, missing.length - queue.open.length);
  return { missing, takers: queue.open, drained, lostCount };
}

function lastEnqueueLine({ elements }: QueueHistory): number {
  let last = -1;
  for (const { enqueues } of elements)
    for (const { acknowledged, call } of enqueues)
      last = Math.max(last, (acknowledged ?? call).line);
  return last;
}

/** An element that was acknowledged several times must come out as often. */
function missingOf(element: QueuedElement): readonly Missing[] {
  const { enqueues, dequeues, claimants } = element;
  const acknowledged = enqueues.filter((enqueue) => enqueue.acknowledged !== null);
  return acknowledged.slice(dequeues.length + claimants).map((enqueue) => ({ element, enqueue }));
}
