import type { TimeNs } from "../../harness/core/ids.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { PersistentList } from "../../harness/core/values/persistent-list.ts";
import type {
  Context,
  Generator,
  GeneratorEvent,
  InvokeOp,
  Next,
  ThreadId,
} from "../../harness/generator/generator.ts";
import { pendingUntilEvent } from "../../harness/generator/index.ts";

export interface RegisterMix {
  readonly seed: Seed;
  readonly keyCount: number;
  /** Null: each value is written once. */
  readonly valueCount: number | null;
  /**
   * Whether odd-numbered clients only read. A writer blocks on a deposed leader, but a reader continues and can observe
   * its stale values. Default: false.
   */
  readonly readers?: boolean;
  /**
   * Whether writes rotate through groups of `keyCount` keys, while reads cover all {@link keysInAll} keys. A wrong
   * value in an idle key is then read before it is overwritten. Many reads target the most recently changed keys, where
   * values can be stale or lost. Default: false.
   */
  readonly turns?: boolean;
}

const TURNS = 4;
/** Small, so that the last value of a key is often one of the first written in its turn. */
const OPERATIONS_PER_KEY = 10;
const LAST_CHANGES = 3;

/** The total number of keys when `keyCount` are active at a time. A single key never rotates. */
export function keysInAll({
  keyCount,
  turns = false,
}: Pick<RegisterMix, "keyCount" | "turns">): number {
  return turns && keyCount > 1 ? TURNS * keyCount : keyCount;
}

/**
 * An infinite stream of 50% reads, 25% writes and 25% cas. A cas expects the value last seen in its key, because a
 * random guess among unique values would never succeed.
 */
export function registerOps(mix: RegisterMix): Generator {
  return new RegisterOps(
    mix,
    0,
    PersistentList.of<Json>(keysInAll(mix), () => null),
    [],
  );
}

/** The random choices for the next operation. */
interface Choice {
  readonly key: number;
  readonly value: number;
  readonly kind: number;
}

class RegisterOps implements Generator {
  readonly #mix: RegisterMix;
  readonly #count: number;
  /** By key. */
  readonly #lastSeen: PersistentList<Json>;
  /** The most recently changed keys, if keys rotate. */
  readonly #changed: readonly number[];
  /** Computed lazily. */
  #choice: Choice | null;

  constructor(
    mix: RegisterMix,
    count: number,
    lastSeen: PersistentList<Json>,
    changed: readonly number[],
    draw: Choice | null = null,
  ) {
    this.#mix = mix;
    this.#count = count;
    this.#lastSeen = lastSeen;
    this.#changed = changed;
    this.#choice = draw;
  }

  next(context: Context): Next {
    const thread = context.pickFree();
    if (thread === null) return pendingUntilEvent(this);
    this.#choice ??= chooseOp(this.#mix, this.#count);
    const { key, value, kind } = this.#choice;
    const isReader = this.#mix.readers === true && Number(thread) % 2 === 1;
    const looksBack = kind === 1 || (isReader && kind > 0);
    const changed = looksBack ? this.#changed[this.#count % LAST_CHANGES] : undefined;
    return {
      kind: "op",
      op: this.#op(context.time, thread, isReader ? 0 : kind, changed ?? key, value),
      rest: new RegisterOps(this.#mix, this.#count + 1, this.#lastSeen, this.#changed),
    };
  }

  update(_context: Context, event: GeneratorEvent): Generator {
    const { key, type, value } = event;
    if (type !== "ok" || value === undefined || typeof key !== "number") return this;
    const seen = event.f === "cas" && Array.isArray(value) ? (value[1] as Json) : value;
    if (key >= this.#lastSeen.length || this.#lastSeen.at(key) === seen) return this;
    const changed = this.#mix.turns
      ? [key, ...this.#changed].slice(0, LAST_CHANGES)
      : this.#changed;
    return new RegisterOps(
      this.#mix,
      this.#count,
      this.#lastSeen.with(key, seen),
      changed,
      this.#choice,
    );
  }

  #op(time: TimeNs, thread: ThreadId, kind: number, key: number, value: number): InvokeOp {
    if (kind < 2) return { kind: "invoke", time, thread, key, f: "read", value: null };
    const expected = this.#lastSeen.at(key);
    if (kind === 2 || expected === null)
      return { kind: "invoke", time, thread, key, f: "write", value };
    return { kind: "invoke", time, thread, key, f: "cas", value: [expected, value] };
  }
}

function chooseOp(mix: RegisterMix, count: number): Choice {
  const { keyCount, seed, valueCount } = mix;
  const draw = random(seed, "op", count);
  const inUse = draw.below(keyCount);
  const value = valueCount === null ? count + 1 : draw.below(valueCount);
  const kind = draw.below(4);
  const all = keysInAll(mix);
  if (all === keyCount) return { key: inUse, value, kind };
  if (kind === 0) return { key: draw.below(all), value, kind };
  const turn = Math.floor(count / (OPERATIONS_PER_KEY * keyCount));
  return { key: (turn * keyCount + inUse) % all, value, kind };
}
