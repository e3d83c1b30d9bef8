import { NONE } from "../register/actions.ts";
import type { Timeline } from "../timeline.ts";

/**
 * When each value was enqueued and dequeued. Arrays are indexed by value number, in the call order of the enqueues.
 *
 * Positions are timeline positions, plus two after the end: the first for the return of an operation that never
 * returned, and the second for the call and return of a dequeue that does not exist.
 */
export interface Lifetimes {
  readonly enqueue: Int32Array;
  /** The operation that took the value, or NONE. */
  readonly dequeue: Int32Array;
  readonly enqueueCallAt: Int32Array;
  readonly enqueueReturnAt: Int32Array;
  readonly dequeueCallAt: Int32Array;
  readonly dequeueReturnAt: Int32Array;
}

/** @param dequeue for each enqueue, the operation that dequeued its value, or NONE. */
export function lifetimesOf(
  enqueue: Int32Array,
  dequeue: Int32Array,
  timeline: Timeline,
): Lifetimes {
  const { callAt, returnAt } = timeline;
  const end = 2 * callAt.length;
  const returnOf = (one: number) => Math.min(returnAt[one] as number, end);
  return {
    enqueue,
    dequeue,
    enqueueCallAt: enqueue.map((one) => callAt[one] as number),
    enqueueReturnAt: enqueue.map(returnOf),
    dequeueCallAt: dequeue.map((one) => (one === NONE ? end + 1 : (callAt[one] as number))),
    dequeueReturnAt: dequeue.map((one) => (one === NONE ? end + 1 : returnOf(one))),
  };
}

/** The lifetimes of only those values that were dequeued. */
export function takenOf({ enqueue, dequeue }: Lifetimes, timeline: Timeline): Lifetimes {
  const isTaken = (_: number, value: number) => dequeue[value] !== NONE;
  return lifetimesOf(enqueue.filter(isTaken), dequeue.filter(isTaken), timeline);
}

/** The operation numbers of the enqueue and the dequeue of one value. */
export interface Entry {
  readonly enqueue: number;
  /** NONE if the value was not dequeued. */
  readonly dequeue: number;
}

export function entryOf({ enqueue, dequeue }: Lifetimes, value: number): Entry {
  return { enqueue: enqueue[value] as number, dequeue: dequeue[value] as number };
}
