import type { History } from "../../../core/history/history.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { healedAtNs, restOf, SETTLE_MS } from "../../consistency/convergence/settling.ts";
import {
  type Dequeue,
  type EndedDequeue,
  type Enqueue,
  type QueuedElement,
  type QueueHistory,
  queueHistories,
} from "./queue-history.ts";

/** An acknowledged enqueue whose element was never dequeued. */
export interface Missing {
  readonly element: QueuedElement;
  readonly enqueue: Enqueue;
}

/** The missing elements of one queue, and how many of them are definitely lost. */
export interface Shortage {
  readonly missing: readonly Missing[];
  /** Indeterminate dequeues. Each may have removed one of the missing elements. */
  readonly takers: readonly Dequeue[];
  /**
   * The last drain that started after all enqueues had completed, or the last empty dequeue after the settling period.
   * Null: the missing elements may still be in the queue.
   */
  readonly drained: EndedDequeue | null;
  /** The number of missing elements that indeterminate dequeues cannot explain. */
  readonly lostCount: number;
}

/**
 * A queue has settled `settleMs` after the last heal and the last enqueue. An indeterminate dequeue explains the
 * element that it recorded as `observed`, or any one element if it recorded none.
 */
function shortageOf(queue: QueueHistory, healedNs: TimeNs, settleMs: number): Shortage {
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

/** An element must be dequeued as many times as its enqueue was acknowledged. */
function missingOf(element: QueuedElement): readonly Missing[] {
  const { enqueues, dequeues, claimants } = element;
  const acknowledged = enqueues.filter((enqueue) => enqueue.acknowledged !== null);
  return acknowledged.slice(dequeues.length + claimants).map((enqueue) => ({ element, enqueue }));
}

/** One queue and its missing elements. */
export interface QueueSurvey {
  readonly queue: QueueHistory;
  readonly shortage: Shortage;
}

/** @throws UsageError as {@link queueHistories} does. */
export function surveysOf(history: History, settleMs = SETTLE_MS): readonly QueueSurvey[] {
  const healedNs = healedAtNs(history);
  return queueHistories(history).map((queue) => ({
    queue,
    shortage: shortageOf(queue, healedNs, settleMs),
  }));
}
