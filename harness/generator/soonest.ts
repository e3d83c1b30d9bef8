import type { Context, Generator, GeneratorEvent, Next } from "./generator.ts";

/** Generators that run concurrently. A generator that is done is replaced by null. */
export type Slots = readonly (Generator | null)[];

/** The combinator that owns the slots. */
export interface SlotOwner {
  /** Polls the generator in a slot. */
  ask(generator: Generator, context: Context, index: number): Next;
  /** The combinator's next state. `taken` is the slot that made the offer, or null if there was no offer. */
  rest(slots: Slots, taken: number | null): Generator;
}

/**
 * Returns the earliest offer of several generators. They are polled in order starting at `first`, and the first one
 * wins a tie. Polling stops at an offer that is due now. If no slot changes, the same array is reused.
 *
 * This runs for every operation, so it is deliberately one function that keeps its state in local variables.
 */
export function soonest(all: SlotOwner, slots: Slots, first: number, context: Context): Next {
  const { length } = slots;
  const now = context.time;
  let own: (Generator | null)[] | null = null;
  let best: Extract<Next, { kind: "op" }> | null = null;
  let bestIndex = -1;
  let isAlive = false;
  let standsUntil = Number.POSITIVE_INFINITY;
  let soonerAt = Number.POSITIVE_INFINITY;
  for (let step = 0; step < length; step++) {
    const turn = first + step;
    const index = turn < length ? turn : turn % length;
    const generator = slots[index] ?? null;
    if (generator === null) continue;
    const next = all.ask(generator, context, index);
    if (next.kind === "done") {
      own ??= [...slots];
      own[index] = null;
      continue;
    }
    isAlive = true;
    standsUntil = Math.min(standsUntil, next.standsUntil ?? now);
    if (next.kind === "pending") {
      if (next.rest !== generator) {
        own ??= [...slots];
        own[index] = next.rest;
      }
      // Ignore a time of "now", which means unknown. Polling again immediately would keep time from advancing.
      if (next.standsUntil !== undefined && next.standsUntil > now)
        soonerAt = Math.min(soonerAt, next.standsUntil);
      continue;
    }
    if (next.soonerAt !== undefined) soonerAt = Math.min(soonerAt, next.soonerAt);
    if (best === null || next.op.time < best.op.time) {
      best = next;
      bestIndex = index;
    }
    if (next.op.time <= now) break;
  }
  if (best === null) {
    if (!isAlive) return { kind: "done" };
    return { kind: "pending", rest: all.rest(own ?? slots, null), standsUntil };
  }
  own ??= [...slots];
  own[bestIndex] = best.rest;
  const { op } = best;
  const sooner = soonerAt < op.time ? soonerAt : undefined;
  return { kind: "op", op, rest: all.rest(own, bestIndex), soonerAt: sooner, standsUntil };
}

/** Passes an event to every slot. Returns the same array if nothing changed. */
export function updateSlots(slots: Slots, context: Context, event: GeneratorEvent): Slots {
  let changed: (Generator | null)[] | null = null;
  for (let index = 0; index < slots.length; index++) {
    const generator = slots[index] ?? null;
    const updated = generator === null ? null : generator.update(context, event);
    if (updated === generator) continue;
    changed ??= [...slots];
    changed[index] = updated;
  }
  return changed ?? slots;
}
