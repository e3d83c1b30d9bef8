import { UsageError } from "../core/errors.ts";
import type { Context, GeneratedOp, Generator, InvokeOp, Next } from "./generator.ts";
import { WrappingGenerator } from "./wrapping-generator.ts";

/** After this many consecutive rejections, assume that no operation will ever pass the filter. */
const MAX_REJECTED = 100_000;

/** Applies `transform` to each operation of `g`, except sleeps and logs. `g` receives events unchanged. */
export function mapOps(transform: (op: InvokeOp) => InvokeOp, g: Generator): Generator {
  return new Mapped(transform, g);
}

/**
 * Keeps only the operations of `g` for which `accepts` is true. Sleeps and logs always pass. For each rejected
 * operation, `g` receives a `fail` event, because the operation definitely did not happen.
 */
export function filterOps(accepts: (op: InvokeOp) => boolean, g: Generator): Generator {
  return new Filtered(accepts, g);
}

class Mapped extends WrappingGenerator {
  readonly #transform: (op: InvokeOp) => InvokeOp;

  constructor(transform: (op: InvokeOp) => InvokeOp, inner: Generator) {
    super(inner);
    this.#transform = transform;
  }

  protected rewrap(inner: Generator): Generator {
    return new Mapped(this.#transform, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator): Next {
    const mapped = op.kind === "invoke" ? this.#transform(op) : op;
    return { kind: "op", op: mapped, rest: this.rewrap(rest) };
  }
}

class Filtered extends WrappingGenerator {
  readonly #accepts: (op: InvokeOp) => boolean;

  constructor(accepts: (op: InvokeOp) => boolean, inner: Generator) {
    super(inner);
    this.#accepts = accepts;
  }

  protected rewrap(inner: Generator): Generator {
    return new Filtered(this.#accepts, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator, context: Context): Next {
    let current = this.inner;
    let next: Next = { kind: "op", op, rest };
    for (let rejected = 0; next.kind === "op" && !this.#passes(next.op); rejected++) {
      if (rejected === MAX_REJECTED) throw rejectsAllError();
      current = afterRejection(next, context);
      next = current.next(context);
    }
    if (next.kind === "done") return next;
    // Rejected operations may have been spaced relative to this poll. Rejecting them again on every poll would postpone
    // the next operation forever, so advance past them before offering anything in the future.
    const isPostponed = next.kind === "op" && next.op.time > context.time && current !== this.inner;
    if (isPostponed) return { kind: "pending", rest: this.rewrap(current) };
    const passed = this.rewrap(next.rest);
    if (next.kind === "pending") return { kind: "pending", rest: passed };
    return { kind: "op", op: next.op, rest: passed };
  }

  #passes(op: GeneratedOp): boolean {
    return op.kind !== "invoke" || this.#accepts(op);
  }
}

function afterRejection({ op, rest }: Extract<Next, { kind: "op" }>, context: Context): Generator {
  if (op.kind !== "invoke") return rest;
  const { kind: _, ...refused } = op;
  return rest.update(context, { ...refused, type: "fail" });
}

function rejectsAllError(): UsageError {
  return new UsageError(`filterOps: ${MAX_REJECTED} operations in a row were rejected`, {
    hint: "The filter rejects everything, so an infinite generator would be polled forever. Check the filter.",
  });
}
