import type { TimeNs } from "../../core/ids.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";

/** The operations of `g` that start before a time of the run. Unlike the limit of `timeLimit`, it can move later. */
export function until(endNs: () => TimeNs, g: Generator): Generator {
  return new Until(endNs, g);
}

class Until implements Generator {
  readonly #endNs: () => TimeNs;
  readonly #g: Generator;

  constructor(endNs: () => TimeNs, g: Generator) {
    this.#endNs = endNs;
    this.#g = g;
  }

  next(context: Context): Next {
    const end = this.#endNs();
    if (context.time >= end) return { kind: "done" };
    const next = this.#g.next(context);
    if (next.kind === "done") return next;
    if (next.kind === "op" && next.op.time < end) return followedBy(next, this.#around(next.rest));
    if (next.kind === "op") return { kind: "pending", rest: this, standsUntil: end };
    const standsUntil = Math.min(next.standsUntil ?? context.time, end);
    return { kind: "pending", rest: this.#around(next.rest), standsUntil };
  }

  update(context: Context, event: GeneratorEvent): Generator {
    return this.#around(this.#g.update(context, event));
  }

  #around(rest: Generator): Generator {
    return rest === this.#g ? this : new Until(this.#endNs, rest);
  }
}

/** The operations of `g`, which is not polled while `isHeld`. */
export function unless(isHeld: (nowNs: TimeNs) => unknown, g: Generator): Generator {
  return {
    next(context) {
      const next: Next = isHeld(context.time) ? { kind: "pending", rest: g } : g.next(context);
      return next.kind === "done" ? next : followedBy(next, unless(isHeld, next.rest));
    },
    update: (context, event) => unless(isHeld, g.update(context, event)),
  };
}

/** The operations of `g`, which is first polled at a time of the run and sees no earlier event. */
export function notBefore(startNs: TimeNs, g: Generator): Generator {
  const self: Generator = {
    next: (context) =>
      context.time < startNs
        ? { kind: "pending", rest: self, standsUntil: startNs }
        : g.next(context),
    update: (context, event) => (context.time < startNs ? self : g.update(context, event)),
  };
  return self;
}
