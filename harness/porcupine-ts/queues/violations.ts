import { NONE } from "../register/actions.ts";
import { sortedBy } from "../sorted.ts";
import type { Timeline } from "../timeline.ts";
import { type Entry, entryOf, type Lifetimes } from "./lifetimes.ts";

/** A FIFO violation: `first` was ahead of `second`, but was still in the queue after `second` was dequeued. */
export interface Overtaking {
  readonly kind: "overtaken";
  readonly first: Entry;
  readonly second: Entry;
}

/** A dequeue found the queue empty, but at least one of these values was in the queue throughout the dequeue. */
export interface NeverEmpty {
  readonly kind: "never-empty";
  readonly empty: number;
  readonly stays: readonly Entry[];
}

/** For each empty dequeue, a position right after which the queue may have been empty. */
export interface Gaps {
  readonly kind: "gaps";
  readonly positions: Int32Array;
}

/**
 * If values are distinct and all operations returned, only two violations involve more than one value: overtaking, and
 * a dequeue that wrongly finds the queue empty (VOrd and VWit in Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
 * linearizability proofs", 2013).
 */
export function findViolation(
  lifetimes: Lifetimes,
  empties: readonly number[],
  timeline: Timeline,
): Overtaking | NeverEmpty | Gaps {
  const byEnqueueReturn = sortedBy(lifetimes.enqueueReturnAt);
  return (
    findOvertaking(lifetimes, byEnqueueReturn) ??
    findGaps(lifetimes, byEnqueueReturn, empties, timeline)
  );
}

/** Compares each value with the last-dequeued of the values that were definitely enqueued before it. */
function findOvertaking(lifetimes: Lifetimes, byEnqueueReturn: Int32Array): Overtaking | null {
  const { enqueueCallAt, enqueueReturnAt, dequeueCallAt, dequeueReturnAt } = lifetimes;
  let next = 0;
  let latest = NONE;
  let latestAt = -1;
  for (let second = 0; second < enqueueCallAt.length; second++) {
    for (; next < byEnqueueReturn.length; next++) {
      const first = byEnqueueReturn[next] as number;
      if ((enqueueReturnAt[first] as number) > (enqueueCallAt[second] as number)) break;
      if ((dequeueCallAt[first] as number) <= latestAt) continue;
      latestAt = dequeueCallAt[first] as number;
      latest = first;
    }
    if (latestAt > (dequeueReturnAt[second] as number))
      return {
        kind: "overtaken",
        first: entryOf(lifetimes, latest),
        second: entryOf(lifetimes, second),
      };
  }
  return null;
}

/**
 * A value is definitely in the queue from the return of its enqueue to the call of its dequeue. Overlapping intervals
 * are merged. A dequeue called in such an interval can find the queue empty only after the interval ends.
 */
function findGaps(
  lifetimes: Lifetimes,
  byEnqueueReturn: Int32Array,
  empties: readonly number[],
  { callAt, returnAt }: Timeline,
): NeverEmpty | Gaps {
  const stretches = stretchesOf(lifetimes, byEnqueueReturn);
  const positions = new Int32Array(empties.length);
  let next = 0;
  // The empty dequeues and the intervals are both sorted by time.
  for (let i = 0; i < empties.length; i++) {
    const empty = empties[i] as number;
    const begin = callAt[empty] as number;
    while (next < stretches.count && (stretches.ends[next] as number) < begin) next++;
    const isInside = next < stretches.count && (stretches.starts[next] as number) < begin;
    positions[i] = isInside ? (stretches.ends[next] as number) : begin;
    if ((positions[i] as number) > (returnAt[empty] as number)) {
      const cover = coverOf(lifetimes, byEnqueueReturn, begin, returnAt[empty] as number);
      return { kind: "never-empty", empty, stays: cover.map((value) => entryOf(lifetimes, value)) };
    }
  }
  return { kind: "gaps", positions };
}

interface Stretches {
  readonly count: number;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
}

function stretchesOf(
  { enqueueReturnAt, dequeueCallAt }: Lifetimes,
  byEnqueueReturn: Int32Array,
): Stretches {
  const starts = new Int32Array(byEnqueueReturn.length);
  const ends = new Int32Array(byEnqueueReturn.length);
  let count = 0;
  for (const value of byEnqueueReturn) {
    const start = enqueueReturnAt[value] as number;
    const end = dequeueCallAt[value] as number;
    if (end < start) continue;
    if (count > 0 && start < (ends[count - 1] as number)) {
      ends[count - 1] = Math.max(ends[count - 1] as number, end);
    } else {
      starts[count] = start;
      ends[count++] = end;
    }
  }
  return { count, starts, ends };
}

/** Greedily picks the fewest values whose intervals in the queue cover the range from `begin` to `end`. */
function coverOf(
  { enqueueReturnAt, dequeueCallAt }: Lifetimes,
  byEnqueueReturn: Int32Array,
  begin: number,
  end: number,
): readonly number[] {
  const cover: number[] = [];
  let reached = begin;
  let furthest = NONE;
  let furthestAt = -1;
  for (let next = 0; reached < end; ) {
    for (; next < byEnqueueReturn.length; next++) {
      const value = byEnqueueReturn[next] as number;
      if ((enqueueReturnAt[value] as number) > reached) break;
      if ((dequeueCallAt[value] as number) <= furthestAt) continue;
      furthestAt = dequeueCallAt[value] as number;
      furthest = value;
    }
    cover.push(furthest);
    reached = furthestAt;
  }
  return cover;
}
