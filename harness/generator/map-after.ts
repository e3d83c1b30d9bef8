import type { TimeNs } from "../core/ids.ts";
import { durationNs } from "./arguments.ts";
import type {
  Context,
  GeneratedOp,
  Generator,
  GeneratorEvent,
  InvokeOp,
  Next,
} from "./generator.ts";
import { WrappingGenerator } from "./wrapping-generator.ts";

export interface Spell {
  /** Whether an event starts, or restarts, the period. */
  readonly begins: (event: GeneratorEvent) => boolean;
  /** The period ends after this many successful operations or after `durationMs`, whichever comes first. */
  readonly successes: number;
  readonly durationMs: number;
}

/** Applies `transform` to the operations of `g` for a period after certain events. `g` receives events unchanged. */
export function mapAfter(
  spell: Spell,
  transform: (op: InvokeOp) => InvokeOp,
  g: Generator,
): Generator {
  durationNs("mapAfter", spell.durationMs);
  return new MappedAfter({ spell, transform }, NONE, g);
}

interface Rule {
  readonly spell: Spell;
  readonly transform: (op: InvokeOp) => InvokeOp;
}

interface Remaining {
  readonly successes: number;
  readonly untilNs: TimeNs;
}

const NONE: Remaining = { successes: 0, untilNs: 0 };

class MappedAfter extends WrappingGenerator {
  readonly #rule: Rule;
  readonly #left: Remaining;

  constructor(rule: Rule, left: Remaining, inner: Generator) {
    super(inner);
    this.#rule = rule;
    this.#left = left;
  }

  override update(context: Context, event: GeneratorEvent): Generator {
    const updated = this.inner.update(context, event);
    const left = this.#after(event);
    if (updated === this.inner && left === this.#left) return this;
    return new MappedAfter(this.#rule, left, updated);
  }

  protected rewrap(inner: Generator): Generator {
    return new MappedAfter(this.#rule, this.#left, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator): Next {
    const { successes, untilNs } = this.#left;
    const isChanged = op.kind === "invoke" && successes > 0 && op.time < untilNs;
    const offered = isChanged ? this.#rule.transform(op) : op;
    return { kind: "op", op: offered, rest: this.rewrap(rest) };
  }

  #after(event: GeneratorEvent): Remaining {
    const { begins, durationMs, successes } = this.#rule.spell;
    if (begins(event))
      return { successes, untilNs: event.time + durationNs("mapAfter", durationMs) };
    const { successes: left, untilNs } = this.#left;
    return left > 0 && event.type === "ok" ? { successes: left - 1, untilNs } : this.#left;
  }
}
