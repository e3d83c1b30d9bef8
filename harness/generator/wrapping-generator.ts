import { followedBy } from "./followed-by.ts";
import type { Context, GeneratedOp, Generator, GeneratorEvent, Next } from "./generator.ts";

/**
 * Base class for wrappers that only change the inner generator's offers. Done and pending pass through.
 *
 * Generators on the hot path are classes because a new one is allocated for every operation. An object with two
 * closures took four times the memory (1.5 kB of the 4.9 kB per simulated event).
 */
export abstract class WrappingGenerator implements Generator {
  protected readonly inner: Generator;

  constructor(inner: Generator) {
    this.inner = inner;
  }

  /** Wraps the inner generator's new state when it changed without an operation being taken. */
  protected abstract rewrap(inner: Generator): Generator;

  /** Transforms an offer from the inner generator. `rest` is the inner generator's next state, not yet wrapped. */
  protected abstract offer(op: GeneratedOp, rest: Generator, context: Context): Next;

  next(context: Context): Next {
    const next = this.inner.next(context);
    if (next.kind === "op") return this.offer(next.op, next.rest, context);
    if (next.kind === "done") return next;
    return followedBy(next, next.rest === this.inner ? this : this.rewrap(next.rest));
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const updated = this.inner.update(context, event);
    return updated === this.inner ? this : this.rewrap(updated);
  }
}

/** A copy of the operation with a different start time. */
export function opAt(op: GeneratedOp, time: number): GeneratedOp {
  if (op.time === time) return op;
  if (op.kind !== "invoke") return { ...op, time };
  const { kind, thread, f, key, value } = op;
  return key === undefined
    ? { kind, time, thread, f, value }
    : { kind, time, thread, key, f, value };
}
