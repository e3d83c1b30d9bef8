import { NS_PER_MS, NS_PER_S, type TimeNs } from "../core/ids.ts";
import { deriveSeed, drawBelow, type Seed } from "../core/random.ts";
import { durationNs } from "./arguments.ts";
import type { GeneratedOp, Generator, Next } from "./generator.ts";
import { opAt, WrappingGenerator } from "./wrapping-generator.ts";

/**
 * An operation that is at most this late counts as on time. Timers on a busy machine are no more precise, so the rate
 * would otherwise fall below the requested one. Longer delays are not made up for.
 */
const TOLERATED_LAG_NS = 20 * NS_PER_MS;

/**
 * Spaces the operations of `g` at random intervals, uniform between 0 and twice `meanMs`, across all threads. It does
 * not catch up on time that was lost while all threads were busy.
 * @param speedAt multiplies the rate at a time of the run, after operation number `count`. Default: the rate is constant.
 */
export function stagger(
  seed: Seed,
  meanMs: number,
  g: Generator,
  speedAt?: Staggering["speedAt"],
): Generator {
  const spread = 2 * durationNs("stagger", meanMs);
  if (spread === 0) return g;
  return new Staggered({ seed: deriveSeed(seed, "stagger"), spread, speedAt }, null, 0, g);
}

/**
 * Spaces the operations of `g` exactly `intervalMs` apart, across all threads. After falling behind, it emits
 * operations as fast as the threads allow until it has caught up.
 */
export function delay(intervalMs: number, g: Generator): Generator {
  return new Delayed(durationNs("delay", intervalMs), null, g);
}

interface Staggering {
  readonly seed: Seed;
  readonly spread: TimeNs;
  readonly speedAt: ((timeMs: number, count: number) => number) | undefined;
}

class Staggered extends WrappingGenerator {
  readonly #staggering: Staggering;
  /** When the next operation is due. Null before the first operation, which is not delayed. */
  readonly #due: TimeNs | null;
  /** The index of the next random interval. */
  readonly #count: number;

  constructor(staggering: Staggering, due: TimeNs | null, count: number, inner: Generator) {
    super(inner);
    this.#staggering = staggering;
    this.#due = due;
    this.#count = count;
  }

  protected rewrap(inner: Generator): Generator {
    return new Staggered(this.#staggering, this.#due, this.#count, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator): Next {
    const { seed, speedAt, spread } = this.#staggering;
    const planned = this.#due ?? op.time;
    const leadNs = op.kind === "invoke" && op.isUrgent ? NS_PER_S : 0;
    const time = Math.max(planned - leadNs, op.time);
    const base = time - planned <= TOLERATED_LAG_NS ? planned : time;
    const interval = drawBelow(seed, this.#count, spread);
    const nextDue =
      base + (speedAt ? Math.round(interval / speedAt(base / NS_PER_MS, this.#count)) : interval);
    const following = new Staggered(this.#staggering, nextDue, this.#count + 1, rest);
    return { kind: "op", op: opAt(op, time), rest: following };
  }
}

class Delayed extends WrappingGenerator {
  readonly #interval: TimeNs;
  readonly #due: TimeNs | null;

  constructor(interval: TimeNs, due: TimeNs | null, inner: Generator) {
    super(inner);
    this.#interval = interval;
    this.#due = due;
  }

  protected rewrap(inner: Generator): Generator {
    return new Delayed(this.#interval, this.#due, inner);
  }

  protected offer(op: GeneratedOp, rest: Generator): Next {
    const planned = this.#due ?? op.time;
    const following = new Delayed(this.#interval, planned + this.#interval, rest);
    return { kind: "op", op: opAt(op, Math.max(planned, op.time)), rest: following };
  }
}
