import type { Context, Generator, GeneratorEvent, Next } from "./generator.ts";
import { type SlotOwner, type Slots, soonest, updateSlots } from "./soonest.ts";

/**
 * Runs all of `gs` concurrently, always taking the operation that can start soonest. Generators that are ready at the
 * same time take turns, so none starves. Done when all are done.
 */
export function any(...gs: readonly Generator[]): Generator {
  return new Any(gs, 0);
}

class Any implements Generator, SlotOwner {
  readonly #slots: Slots;
  /** The index of the generator to poll first. */
  readonly #turn: number;

  constructor(slots: Slots, turn: number) {
    this.#slots = slots;
    this.#turn = turn;
  }

  next(context: Context): Next {
    return soonest(this, this.#slots, this.#turn, context);
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const updated = updateSlots(this.#slots, context, event);
    return updated === this.#slots ? this : new Any(updated, this.#turn);
  }

  ask(generator: Generator, context: Context): Next {
    return generator.next(context);
  }

  rest(slots: Slots, taken: number | null): Generator {
    if (taken !== null) return new Any(slots, taken + 1);
    return slots === this.#slots ? this : new Any(slots, this.#turn);
  }
}
