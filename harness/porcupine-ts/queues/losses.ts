import { NONE } from "../register/actions.ts";
import { countUpTo, sortedBy } from "../sorted.ts";
import { NEVER, type Timeline } from "../timeline.ts";
import { type Entry, entryOf, type Lifetimes } from "./lifetimes.ts";
import type { Pairing } from "./pairing.ts";
import type { Overtaking } from "./violations.ts";

/**
 * Lost values. Each was ahead of a value that was dequeued, so it must have been dequeued too. But no dequeue returned
 * it, and too few dequeues that never returned were called early enough to account for all of them.
 */
export interface Loss {
  readonly kind: "lost";
  readonly lost: readonly Entry[];
  /** For each lost value, a value that was enqueued after it and then dequeued. */
  readonly overtakers: readonly Entry[];
  readonly unreturned: readonly number[];
}

/** A value that no dequeue returned, and the position by which it must have left the queue. */
interface Missing {
  readonly value: number;
  readonly goneBy: number;
  /** The later value whose dequeue sets `goneBy`. NONE if an empty dequeue sets it. */
  readonly overtaker: number;
}

/**
 * Assigns the missing values to dequeues that never returned. A value goes to the dequeue that names it, if there is
 * one. Otherwise the value with the earliest deadline goes to the earliest dequeue. This greedy assignment succeeds if
 * any assignment does.
 * @param gaps positions right after which the queue is empty.
 * @returns the dequeue of each value, in the format of `lifetimes.dequeue`.
 */
export function assign(
  { lifetimes, pending, unreturned }: Pairing,
  gaps: Int32Array,
  { callAt }: Timeline,
): Int32Array | Loss | Overtaking {
  const inTime = (taker: number | undefined, goneBy: number): taker is number =>
    taker !== undefined && taker !== NONE && (callAt[taker] as number) <= goneBy;
  const missing = missingFrom(lifetimes, gaps);
  const dequeue = lifetimes.dequeue.slice();
  const unclaimed: Missing[] = [];
  for (const one of missing) {
    const { value, goneBy } = one;
    const claimant = pending[value];
    const taker = inTime(claimant, goneBy) ? claimant : unreturned[unclaimed.length];
    if (taker !== claimant) unclaimed.push(one);
    if (!inTime(taker, goneBy))
      return lossOf(lifetimes, unclaimed, unreturned.slice(0, unclaimed.length - 1));
    dequeue[value] = taker;
  }
  return dequeue;
}

function lossOf(
  lifetimes: Lifetimes,
  missing: readonly Missing[],
  unreturned: readonly number[],
): Loss | Overtaking {
  const lost = missing.map(({ value }) => entryOf(lifetimes, value));
  const overtakers = missing.map(({ overtaker }) => entryOf(lifetimes, overtaker));
  const [[first], [second]] = [lost, overtakers];
  if (first && second && unreturned.length === 0) return { kind: "overtaken", first, second };
  return { kind: "lost", lost, overtakers, unreturned };
}

/** The missing values, sorted by `goneBy`. */
function missingFrom(lifetimes: Lifetimes, gaps: Int32Array): readonly Missing[] {
  const { dequeue, enqueueReturnAt, dequeueReturnAt } = lifetimes;
  const followers = firstTakenFrom(lifetimes);
  const sortedGaps = gaps.slice().sort();
  const missing: Missing[] = [];
  for (let value = 0; value < dequeue.length; value++) {
    if (dequeue[value] !== NONE) continue;
    const inAt = enqueueReturnAt[value] as number;
    const overtaker = followers[countUpTo(lifetimes.enqueueCallAt, inAt)] ?? NONE;
    const overtakenAt = overtaker === NONE ? NEVER : (dequeueReturnAt[overtaker] as number);
    const gapAt = sortedGaps[countUpTo(sortedGaps, inAt)] ?? NEVER;
    const goneBy = Math.min(overtakenAt, gapAt);
    if (goneBy === NEVER) continue;
    missing.push({ value, goneBy, overtaker: overtakenAt <= gapAt ? overtaker : NONE });
  }
  const order = sortedBy(Int32Array.from(missing, ({ goneBy }) => goneBy));
  return Array.from(order, (i) => missing[i] as Missing);
}

/** For each value: among it and the values enqueued later, the one whose dequeue returned first, or NONE. */
function firstTakenFrom({ dequeue, dequeueReturnAt }: Lifetimes): Int32Array {
  const first = new Int32Array(dequeue.length);
  let best = NONE;
  for (let value = dequeue.length - 1; value >= 0; value--) {
    const at = dequeueReturnAt[value] as number;
    const isTaken = dequeue[value] !== NONE;
    if (isTaken && (best === NONE || at < (dequeueReturnAt[best] as number))) best = value;
    first[value] = best;
  }
  return first;
}
