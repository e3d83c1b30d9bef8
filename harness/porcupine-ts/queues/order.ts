import { NONE } from "../register/actions.ts";
import { IntervalOrder } from "./interval-order.ts";
import type { Lifetimes } from "./lifetimes.ts";

/**
 * Builds a linearization of a queue history that has no violation.
 *
 * A value precedes another if its enqueue returned before the other's enqueue was called, or likewise for their
 * dequeues. Both relations are interval orders, and overtaking is a cycle of length two in their union. A longer cycle
 * alternates between the relations. In an interval order, a < b and c < d imply a < d or c < b, so such a cycle can be
 * shortened to length two. Without overtaking there is therefore no cycle. An empty dequeue is treated as a value
 * enqueued and dequeued at the instant of its gap, and is in no cycle of length two either.
 *
 * An enqueue takes effect before its value is dequeued, so its interval ends no later than that of its dequeue.
 * @param gaps for each empty dequeue, a position right after which the queue may be empty.
 */
export function placeAll(
  lifetimes: Lifetimes,
  empties: readonly number[],
  gaps: Int32Array,
): Int32Array {
  const enqueueBy = lifetimes.enqueueReturnAt.map((at, value) =>
    Math.min(at, lifetimes.dequeueReturnAt[value] as number),
  );
  const enqueueFrom = concatenated(lifetimes.enqueueCallAt, gaps);
  const dequeueFrom = concatenated(lifetimes.dequeueCallAt, gaps);
  const line = lineUp(
    new IntervalOrder(enqueueFrom, concatenated(enqueueBy, gaps)),
    new IntervalOrder(dequeueFrom, concatenated(lifetimes.dequeueReturnAt, gaps)),
  );
  const arrivals = concatenated(lifetimes.enqueue, Int32Array.from(empties));
  const departures = concatenated(lifetimes.dequeue, new Int32Array(empties.length).fill(NONE));
  return interleave(
    { operations: inLine(arrivals, line), earliestAt: inLine(enqueueFrom, line) },
    { operations: inLine(departures, line), earliestAt: inLine(dequeueFrom, line) },
  );
}

function concatenated(one: Int32Array, other: Int32Array): Int32Array {
  const both = new Int32Array(one.length + other.length);
  both.set(one);
  both.set(other, one.length);
  return both;
}

function inLine(column: Int32Array, line: Int32Array): Int32Array {
  return line.map((item) => column[item] as number);
}

/** Sorts the items topologically, respecting both orders. */
function lineUp(arrival: IntervalOrder, departure: IntervalOrder): Int32Array {
  const line = new Int32Array(arrival.size);
  const admissions = new Uint8Array(arrival.size);
  let count = 0;
  const admit = (order: IntervalOrder) => {
    for (let item = order.admit(); item !== NONE; item = order.admit()) {
      admissions[item] = (admissions[item] as number) + 1;
      if (admissions[item] === 2) line[count++] = item;
    }
  };
  admit(arrival);
  admit(departure);
  for (let i = 0; i < count; i++) {
    arrival.remove(line[i] as number);
    departure.remove(line[i] as number);
    admit(arrival);
    admit(departure);
  }
  return line;
}

interface Column {
  /** NONE marks an entry without an operation. */
  readonly operations: Int32Array;
  readonly earliestAt: Int32Array;
}

/**
 * Merges enqueues and dequeues. Each gets the earliest time that its call and its predecessor in the column allow, and
 * a dequeue follows its enqueue. On ties, dequeues go first, so that an empty dequeue sees an empty queue.
 */
function interleave(arrivals: Column, departures: Column): Int32Array {
  const line = arrivals.operations.length;
  const order = new Int32Array(2 * line);
  let length = 0;
  let arrivalAt = -1;
  let departed = 0;
  let departureAt = -1;
  const departUntil = (limitAt: number, arrived: number) => {
    for (; departed < arrived; departed++) {
      const earliestAt = Math.max(departureAt, departures.earliestAt[departed] as number);
      if (earliestAt > limitAt) return;
      departureAt = earliestAt;
      const operation = departures.operations[departed] as number;
      if (operation !== NONE) order[length++] = operation;
    }
  };
  for (let i = 0; i < line; i++) {
    arrivalAt = Math.max(arrivalAt, arrivals.earliestAt[i] as number);
    departUntil(arrivalAt, i);
    order[length++] = arrivals.operations[i] as number;
  }
  departUntil(Number.POSITIVE_INFINITY, line);
  return order.subarray(0, length);
}
