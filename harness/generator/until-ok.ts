import { nothing, pendingUntilEvent } from "./emit.ts";
import { followedBy } from "./followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next, ThreadId } from "./generator.ts";

/**
 * Runs `g` until one of its operations completes as ok. If `g` runs out and none of its operations succeeded, it
 * restarts. For example, `untilOk(emit(read))` tries one read at a time, `untilOk(repeat(emit(read)))` tries on all
 * free threads at once, and `limit(3, untilOk(emit(read)))` tries at most three times.
 *
 * Nemesis operations never complete as ok.
 */
export function untilOk(g: Generator): Generator {
  return new UntilOk(g, g, NO_THREADS);
}

const NO_THREADS: ReadonlySet<ThreadId> = new Set();

class UntilOk implements Generator {
  readonly #original: Generator;
  readonly #current: Generator;
  /** Threads that are running an operation from this generator. */
  readonly #openThreads: ReadonlySet<ThreadId>;

  constructor(original: Generator, current: Generator, openThreads: ReadonlySet<ThreadId>) {
    this.#original = original;
    this.#current = current;
    this.#openThreads = openThreads;
  }

  next(context: Context): Next {
    const next = this.#current.next(context);
    if (next.kind !== "done") return this.#follow(next);
    if (this.#openThreads.size > 0) return pendingUntilEvent(this);
    return this.#follow(this.#original.next(context));
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const current = this.#current.update(context, event);
    const open = this.#openThreads;
    // A nemesis invocation is also `info`. Only its completion leaves the thread free.
    if (!open.has(event.thread) || !context.isFree(event.thread))
      return current === this.#current ? this : new UntilOk(this.#original, current, open);
    if (event.type === "ok") return nothing;
    const left = new Set(open);
    left.delete(event.thread);
    return new UntilOk(this.#original, current, left);
  }

  #follow(next: Next): Next {
    if (next.kind === "done") return next;
    if (next.kind === "pending") {
      if (next.rest === this.#current) return followedBy(next, this);
      return followedBy(next, new UntilOk(this.#original, next.rest, this.#openThreads));
    }
    const open = new Set(this.#openThreads);
    if (next.op.kind === "invoke") open.add(next.op.thread);
    return followedBy(next, new UntilOk(this.#original, next.rest, open));
  }
}
