import { followedBy } from "./followed-by.ts";
import type { Generator } from "./generator.ts";

/** Alternates between operations from `a` and `b`. Done when the generator whose turn it is is done. */
export function flipFlop(a: Generator, b: Generator): Generator {
  const self: Generator = {
    next(context) {
      const next = a.next(context);
      if (next.kind === "done") return next;
      if (next.kind === "op") return followedBy(next, flipFlop(b, next.rest));
      return followedBy(next, next.rest === a ? self : flipFlop(next.rest, b));
    },
    update(context, event) {
      const updatedA = a.update(context, event);
      const updatedB = b.update(context, event);
      return updatedA === a && updatedB === b ? self : flipFlop(updatedA, updatedB);
    },
  };
  return self;
}
