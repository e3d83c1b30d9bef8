import type { QueueView } from "../model.ts";
import type { Operation } from "../operation.ts";
import { NONE } from "../register/actions.ts";
import type { CheckDeadline, Timeline } from "../timeline.ts";
import { type Entry, type Lifetimes, lifetimesOf, takenOf } from "./lifetimes.ts";
import { assign, type Loss } from "./losses.ts";
import { placeAll } from "./order.ts";
import { type Pairing, pairOperations, type ValueFault } from "./pairing.ts";
import { findViolation, type NeverEmpty, type Overtaking } from "./violations.ts";

export type QueueViolation = ValueFault | Overtaking | NeverEmpty | Loss;

export type QueueOutcome =
  | {
      readonly result: "ok";
      /** Operation numbers in a legal order; null if no order was requested. */
      readonly order: Int32Array | null;
    }
  | {
      readonly result: "illegal";
      readonly violation: QueueViolation;
      /** The operation numbers of an illegal subset, in call order. */
      readonly conflicting: readonly number[];
    };

export interface QueueOptions {
  /** Default: true. */
  readonly wantsOrder?: boolean;
  readonly checkDeadline?: CheckDeadline;
}

/**
 * Checks an initially empty FIFO queue in O(n log n), provided that each value is enqueued at most once.
 *
 * A dequeue that never returned may have taken any value (or the one that it names), or none. So this first checks the
 * values that other dequeues returned, and then assigns the missing values to such dequeues. Returns null if a value is
 * enqueued twice, or if such dequeues make it ambiguous when another dequeue found the queue empty.
 * @param members operation numbers in call order.
 */
export function decideQueue<Input, Output>(
  queue: QueueView<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: Int32Array,
  { wantsOrder = true, checkDeadline = () => {} }: QueueOptions = {},
): QueueOutcome | null {
  const pairing = pairOperations(queue, operations, timeline, members, checkDeadline);
  checkDeadline();
  if (!pairing) return null;
  if ("kind" in pairing) return illegal(pairing, timeline);
  const { lifetimes, empties } = pairing;
  const isCertain = unknownTakers(pairing) === 0;
  const taken = isCertain ? lifetimes : takenOf(lifetimes, timeline);
  checkDeadline();
  const found = findViolation(taken, empties, timeline);
  checkDeadline();
  if (found.kind !== "gaps") return illegal(found, timeline);
  const ok = (certain: Lifetimes): QueueOutcome => {
    checkDeadline();
    return { result: "ok", order: wantsOrder ? placeAll(certain, empties, found.positions) : null };
  };
  if (isCertain) return ok(lifetimes);
  const loss = assign(pairing, new Int32Array(), timeline);
  if ("kind" in loss) return illegal(loss, timeline);
  const dequeue = assign(pairing, found.positions, timeline);
  if ("kind" in dequeue) return null;
  return ok(lifetimesOf(lifetimes.enqueue, dequeue, timeline));
}

/** The number of dequeues that never returned and may have taken a value that no other dequeue returned. */
function unknownTakers({ lifetimes, pending, unreturned }: Pairing): number {
  const mayBeTaken = (member: number, value: number) =>
    member !== NONE && lifetimes.dequeue[value] === NONE;
  return unreturned.length + pending.filter(mayBeTaken).length;
}

function illegal(violation: QueueViolation, { callAt }: Timeline): QueueOutcome {
  const conflicting = conflictingOf(violation).filter((one) => one !== NONE);
  const inOrder = [...new Set(conflicting)].sort(
    (a, b) => (callAt[a] as number) - (callAt[b] as number),
  );
  return { result: "illegal", violation, conflicting: inOrder };
}

function conflictingOf(violation: QueueViolation): readonly number[] {
  switch (violation.kind) {
    case "thin-air":
      return [violation.dequeue];
    case "early":
      return [violation.enqueue, violation.dequeue];
    case "twice":
      return [violation.enqueue, ...violation.dequeues];
    case "overtaken":
      return operationsOf([violation.first, violation.second]);
    case "never-empty":
      return [violation.empty, ...operationsOf(violation.stays)];
    case "lost":
      return [
        ...operationsOf([...violation.lost, ...violation.overtakers]),
        ...violation.unreturned,
      ];
  }
}

function operationsOf(stays: readonly Entry[]): readonly number[] {
  return stays.flatMap(({ enqueue, dequeue }) => [enqueue, dequeue]);
}
