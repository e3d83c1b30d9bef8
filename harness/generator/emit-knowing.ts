import { pendingUntilEvent } from "./emit.ts";
import type { Generator, GeneratorEvent, OpTemplate, ThreadId } from "./generator.ts";

/**
 * An infinite, stateful generator. `template` builds the n-th operation from the thread that takes it and the current
 * state. `learn` returns the new state after an event. Both functions must be pure.
 */
export function emitKnowing<Known>(
  known: Known,
  template: (n: number, thread: ThreadId, known: Known) => OpTemplate,
  learn: (known: Known, event: GeneratorEvent) => Known,
  n = 0,
): Generator {
  const self: Generator = {
    next(context) {
      const thread = context.pickFree();
      if (thread === null) return pendingUntilEvent(self);
      const { value = null, ...made } = template(n, thread, known);
      return {
        kind: "op",
        op: { kind: "invoke", time: context.time, thread, ...made, value },
        rest: emitKnowing(known, template, learn, n + 1),
      };
    },
    update(_, event) {
      const next = learn(known, event);
      return next === known ? self : emitKnowing(next, template, learn, n);
    },
  };
  return self;
}
