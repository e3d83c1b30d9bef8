import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";
import { agreeOn, type ThreadBits } from "../../generator/thread-bits.ts";
import { opAt } from "../../generator/wrapping-generator.ts";

/** Well below the lag that `stagger` makes up for, so the rate stays the same. */
const TICK_NS = 10 * NS_PER_MS;

/**
 * Starts an operation that is due at the next event of the run, or else at the next tick. This saves most
 * wake-ups of the process. Until then `g` is polled only after its own events.
 */
export class TimerSlack implements Generator {
  readonly #g: Generator;
  #cached: { readonly next: Next; readonly untilNs: TimeNs; readonly free: ThreadBits } | undefined;

  constructor(g: Generator) {
    this.#g = g;
  }

  next(context: Context): Next {
    const { freeBits: free, time, view } = context;
    const cached = this.#cached;
    if (cached && time < cached.untilNs && agreeOn(view.bits, cached.free, free))
      return cached.next;
    const next = this.#g.next(context);
    if (next.kind === "done") return next;
    const rest = new TimerSlack(next.rest);
    if (next.kind === "pending") {
      rest.#cached = { next: followedBy(next, rest), untilNs: next.standsUntil ?? time, free };
      return rest.#cached.next;
    }
    if (next.op.time <= time) return followedBy(next, rest);
    const op = opAt(next.op, Math.ceil(next.op.time / TICK_NS) * TICK_NS);
    this.#cached = { next: { kind: "op", op, rest }, untilNs: next.soonerAt ?? next.op.time, free };
    return this.#cached.next;
  }

  update(context: Context, event: GeneratorEvent): Generator {
    return new TimerSlack(this.#g.update(context, event));
  }
}
