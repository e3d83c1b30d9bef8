import { deriveSeed, drawBelow, type Seed } from "../core/random.ts";
import { nothing, pendingUntilEvent } from "./emit.ts";
import type { Context, Generator, Next } from "./generator.ts";
import { type Slots, updateSlots } from "./soonest.ts";

/**
 * Takes each operation from a random one of `gs`. A pending generator is skipped for now (Jepsen's mix waits for it,
 * possibly forever), and one that is done is dropped. Done when all are done.
 */
export function mix(seed: Seed, gs: readonly Generator[]): Generator {
  return mixed(deriveSeed(seed, "mix"), gs, 0);
}

function mixed(seed: Seed, slots: Slots, count: number): Generator {
  const self: Generator = {
    next(context) {
      if (context.freeCount === 0) return pendingUntilEvent(self);
      return pollRandom(seed, slots, count, context);
    },
    update(context, event) {
      const updated = updateSlots(slots, context, event);
      return updated === slots ? self : mixed(seed, updated, count);
    },
  };
  return self;
}

function pollRandom(seed: Seed, slots: Slots, count: number, context: Context): Next {
  const left = [...slots];
  const untried = [...slots.keys()].filter((index) => slots[index] !== null);
  for (let attempt = 0; untried.length > 0; attempt++) {
    const picked = drawBelow(seed, count * slots.length + attempt, untried.length);
    const [index = 0] = untried.splice(picked, 1);
    const next = (left[index] ?? nothing).next(context);
    left[index] = next.kind === "done" ? null : next.rest;
    if (next.kind === "op") return { kind: "op", op: next.op, rest: mixed(seed, left, count + 1) };
  }
  const isDone = left.every((g) => g === null);
  return isDone ? { kind: "done" } : { kind: "pending", rest: mixed(seed, left, count) };
}
