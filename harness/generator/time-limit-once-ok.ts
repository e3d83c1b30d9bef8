import type { Context, GeneratedOp, Generator, GeneratorEvent, Next } from "./generator.ts";
import { timeLimit } from "./time-limit.ts";
import { WrappingGenerator } from "./wrapping-generator.ts";

/** Runs `g` without a limit until an operation completes as ok, then applies {@link timeLimit}. */
export function timeLimitOnceOk(durationMs: number, g: Generator): Generator {
  return new LimitedOnceOk(durationMs, g);
}

class LimitedOnceOk extends WrappingGenerator {
  readonly #durationMs: number;

  constructor(durationMs: number, inner: Generator) {
    super(inner);
    this.#durationMs = durationMs;
  }

  override update(context: Context, event: GeneratorEvent): Generator {
    if (event.type !== "ok") return super.update(context, event);
    return timeLimit(this.#durationMs, this.inner.update(context, event));
  }

  protected rewrap(inner: Generator): Generator {
    return new LimitedOnceOk(this.#durationMs, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator): Next {
    return { kind: "op", op, rest: this.rewrap(rest) };
  }
}
