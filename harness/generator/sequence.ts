import { nothing, pendingUntilEvent } from "./emit.ts";
import { followedBy } from "./followed-by.ts";
import type { Generator } from "./generator.ts";

/** Runs the generators in order. Each starts when the previous one is done, without waiting for its completions. */
export function concat(...gs: readonly Generator[]): Generator {
  return inTurn(gs.length, (position) => gs[position] ?? nothing);
}

/** Like {@link concat}, but creates each of the `count` generators on demand, because there may be millions. */
export function inTurn(count: number, make: (position: number) => Generator): Generator {
  return turnFrom({ count, make }, 0, count > 0 ? make(0) : nothing);
}

interface Turns {
  readonly count: number;
  readonly make: (position: number) => Generator;
}

/** `current` is the current state of the generator at `position`. */
function turnFrom(turns: Turns, position: number, current: Generator): Generator {
  const self: Generator = {
    next(context) {
      let g = current;
      for (let at = position; ; ) {
        const next = g.next(context);
        if (next.kind !== "done") {
          const isSame = at === position && next.rest === current;
          return followedBy(next, isSame ? self : turnFrom(turns, at, next.rest));
        }
        if (++at >= turns.count) return next;
        g = turns.make(at);
      }
    },
    update(context, event) {
      const updated = current.update(context, event);
      return updated === current ? self : turnFrom(turns, position, updated);
    },
  };
  return self;
}

/** Waits until all threads in the context are free, then runs `g`. */
export function synchronize(g: Generator): Generator {
  const self: Generator = {
    next(context) {
      if (context.freeCount < context.threads.length) return pendingUntilEvent(self);
      return g.next(context);
    },
    update(context, event) {
      const updated = g.update(context, event);
      return updated === g ? self : synchronize(updated);
    },
  };
  return self;
}

/** Runs the generators in order. Each starts when all operations of the previous one have completed. */
export function phases(...gs: readonly Generator[]): Generator {
  return concat(...gs.map(synchronize));
}

/**
 * Runs `first`, waits for its operations to complete, then runs `second`. It is not named `then`, because `await
 * import()` would treat a module with that export as a promise and wait forever.
 */
export function andThen(first: Generator, second: Generator): Generator {
  return concat(first, synchronize(second));
}
