import type {
  Context,
  GeneratedOp,
  Generator,
  GeneratorEvent,
  Next,
} from "../../generator/generator.ts";
import { WrappingGenerator } from "../../generator/wrapping-generator.ts";

/** A generator that can resume after its latest event. Starting it anew would repeat values that must be unique. */
export function resumable(generator: Generator): { resume(): Generator } {
  let latest = generator;
  const remember = (state: Generator): void => {
    latest = state;
  };
  return { resume: () => new Remembering(remember, latest) };
}

class Remembering extends WrappingGenerator {
  readonly #remember: (state: Generator) => void;

  constructor(remember: (state: Generator) => void, inner: Generator) {
    super(inner);
    this.#remember = remember;
  }

  override update(context: Context, event: GeneratorEvent): Generator {
    const updated = this.inner.update(context, event);
    this.#remember(updated);
    return this.rewrap(updated);
  }

  protected rewrap(inner: Generator): Generator {
    return new Remembering(this.#remember, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator): Next {
    return { kind: "op", op, rest: this.rewrap(rest) };
  }
}
