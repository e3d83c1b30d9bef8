import type { TimeNs } from "../core/ids.ts";
import { durationNs } from "./arguments.ts";
import { followedBy } from "./followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next, ThreadId } from "./generator.ts";

/** After an event that matches `tires`, hides its thread from `g` for `durationMs`. Other generators can use it. */
export function restAfter(
  tires: (event: GeneratorEvent) => boolean,
  durationMs: number,
  g: Generator,
): Generator {
  return new Resting({ tires, durationNs: durationNs("restAfter", durationMs) }, [], g);
}

interface Rule {
  readonly tires: (event: GeneratorEvent) => boolean;
  readonly durationNs: TimeNs;
}

interface Rest {
  readonly thread: ThreadId;
  readonly endNs: TimeNs;
}

class Resting implements Generator {
  readonly #rule: Rule;
  /** Pauses that may still be in effect, ordered by end time. */
  readonly #rests: readonly Rest[];
  readonly #g: Generator;

  constructor(rule: Rule, rests: readonly Rest[], g: Generator) {
    this.#rule = rule;
    this.#rests = rests;
    this.#g = g;
  }

  next(context: Context): Next {
    const rests = this.#restsAt(context.time);
    const [first] = rests;
    if (first === undefined) return this.#follow(this.#g.next(context), rests);
    const next = this.#g.next(context.without(rests.map(({ thread }) => thread)));
    return sooner(this.#follow(next, rests), first.endNs);
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const updated = this.#g.update(context, event);
    if (!this.#rule.tires(event)) return this.#around(updated, this.#rests);
    const rest = { thread: event.thread, endNs: event.time + this.#rule.durationNs };
    return this.#around(updated, [...this.#restsAt(event.time), rest]);
  }

  #restsAt(time: TimeNs): readonly Rest[] {
    const [first] = this.#rests;
    if (first === undefined || first.endNs > time) return this.#rests;
    return this.#rests.filter(({ endNs }) => endNs > time);
  }

  #follow(next: Next, rests: readonly Rest[]): Next {
    return next.kind === "done" ? next : followedBy(next, this.#around(next.rest, rests));
  }

  #around(g: Generator, rests: readonly Rest[]): Generator {
    return g === this.#g && rests === this.#rests ? this : new Resting(this.#rule, rests, g);
  }
}

/** Limits a result's validity to `time`, when a paused thread becomes available again. */
function sooner(next: Next, time: TimeNs): Next {
  if (next.kind === "done") return next;
  const standsUntil = next.standsUntil === undefined ? undefined : Math.min(next.standsUntil, time);
  if (next.kind === "pending") return { kind: "pending", rest: next.rest, standsUntil };
  const { op, rest, soonerAt = op.time } = next;
  return { kind: "op", op, rest, soonerAt: Math.min(soonerAt, time), standsUntil };
}
