import type { QueueAction, QueueView, Value } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { NONE } from "../register/actions.ts";
import { ValueNumbers } from "../register/value-numbers.ts";
import { type CheckDeadline, CLOCK_MASK, NEVER, type Timeline } from "../timeline.ts";
import { type Lifetimes, lifetimesOf } from "./lifetimes.ts";

/** Enqueues paired with their dequeues. Each value is enqueued once and dequeued at most once. */
export interface Pairing {
  readonly lifetimes: Lifetimes;
  /** Dequeues that found the queue empty, in call order. */
  readonly empties: readonly number[];
  /** By value: the first dequeue that names the value but never returned, or NONE. */
  readonly pending: Int32Array;
  /** The other dequeues that never returned, in call order. Each may have taken any value, or none. */
  readonly unreturned: readonly number[];
}

/** A violation that involves a single value. */
export type ValueFault =
  | { readonly kind: "thin-air"; readonly dequeue: number }
  | { readonly kind: "early"; readonly enqueue: number; readonly dequeue: number }
  | {
      readonly kind: "twice";
      readonly enqueue: number;
      readonly dequeues: readonly [number, number];
    };

/** Returns null if a value is enqueued twice, because its dequeue then cannot be paired with one enqueue. */
export function pairOperations<Input, Output>(
  queue: QueueView<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: Int32Array,
  checkDeadline: CheckDeadline,
): Pairing | ValueFault | null {
  const builder = new PairingBuilder(members.length);
  for (let i = 0; i < members.length; i++) {
    if ((i & CLOCK_MASK) === CLOCK_MASK) checkDeadline();
    const member = members[i] as number;
    const operation = operations[member] as Operation<Input, Output>;
    const action = queue.action(operation.input, outputOf(operation));
    builder.enter(member, action, timeline.returnAt[member] !== NEVER);
  }
  checkDeadline();
  return builder.close(timeline, checkDeadline);
}

class PairingBuilder {
  readonly #numbers: ValueNumbers;
  /** By value number. */
  readonly #enqueueOf: number[] = [];
  /** Operations in call order, each list followed by the list of their value numbers. */
  readonly #enqueues: number[] = [];
  readonly #enqueued: number[] = [];
  readonly #dequeues: number[] = [];
  readonly #dequeued: number[] = [];
  /** By value number. */
  readonly #pendingOf = new Map<number, number>();
  readonly #empties: number[] = [];
  readonly #unreturned: number[] = [];
  #isAmbiguous = false;

  constructor(count: number) {
    this.#numbers = new ValueNumbers(null, 4 * count);
  }

  enter(member: number, action: QueueAction, returned: boolean): void {
    if (action.kind === "enqueue") {
      const value = this.#numberOf(action.value);
      this.#isAmbiguous ||= this.#enqueueOf[value] !== NONE;
      this.#enqueueOf[value] = member;
      this.#enqueues.push(member);
      this.#enqueued.push(value);
    } else if (!returned) {
      this.#enterUnreturned(member, action);
    } else if (action.kind === "empty") {
      this.#empties.push(member);
    } else {
      this.#dequeues.push(member);
      this.#dequeued.push(this.#numberOf(action.value));
    }
  }

  close(timeline: Timeline, checkDeadline: CheckDeadline): Pairing | ValueFault | null {
    const thin = this.#dequeued.findIndex((value) => this.#enqueueOf[value] === NONE);
    if (thin >= 0) return { kind: "thin-air", dequeue: this.#dequeues[thin] as number };
    if (this.#isAmbiguous) return null;
    const dequeueOf = this.#pair(timeline);
    if (!(dequeueOf instanceof Int32Array)) return dequeueOf;
    checkDeadline();
    // Drop an enqueue that never returned if its value was not dequeued: it need not have taken effect.
    const happened = (enqueue: number, i: number) =>
      timeline.returnAt[enqueue] !== NEVER || dequeueOf[this.#enqueued[i] as number] !== NONE;
    const enqueues = this.#enqueues.filter(happened);
    const values = this.#enqueued.filter((_, i) => happened(this.#enqueues[i] as number, i));
    checkDeadline();
    const takers = Int32Array.from(values, (value) => dequeueOf[value] as number);
    return {
      lifetimes: lifetimesOf(Int32Array.from(enqueues), takers, timeline),
      empties: this.#empties,
      pending: Int32Array.from(values, (value) => this.#pendingOf.get(value) ?? NONE),
      unreturned: this.#unreturned,
    };
  }

  /** If several dequeues name the same value, keep the first called: it can take effect at the most times. */
  #enterUnreturned(member: number, action: QueueAction): void {
    if (action.kind !== "dequeue" || action.value === null) {
      this.#unreturned.push(member);
      return;
    }
    const value = this.#numberOf(action.value);
    if (!this.#pendingOf.has(value)) this.#pendingOf.set(value, member);
  }

  /** The dequeue of each value, or NONE, by value number. */
  #pair({ callAt, returnAt }: Timeline): Int32Array | ValueFault {
    const dequeueOf = new Int32Array(this.#enqueueOf.length).fill(NONE);
    for (let i = 0; i < this.#dequeues.length; i++) {
      const dequeue = this.#dequeues[i] as number;
      const value = this.#dequeued[i] as number;
      const enqueue = this.#enqueueOf[value] as number;
      const other = dequeueOf[value] as number;
      if (other !== NONE) return { kind: "twice", enqueue, dequeues: [other, dequeue] };
      if ((returnAt[dequeue] as number) < (callAt[enqueue] as number))
        return { kind: "early", enqueue, dequeue };
      dequeueOf[value] = dequeue;
    }
    return dequeueOf;
  }

  #numberOf(value: Value): number {
    const number = this.#numbers.numberOf(value);
    while (this.#enqueueOf.length <= number) this.#enqueueOf.push(NONE);
    return number;
  }
}
