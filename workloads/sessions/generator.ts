import { random, type Seed } from "../../harness/core/random.ts";
import type {
  Context,
  Generator,
  Next,
  OpTemplate,
  ThreadId,
} from "../../harness/generator/generator.ts";

export interface SessionsMix {
  readonly seed: Seed;
  readonly keyCount: number;
}

/** The number of consecutive operations of one client that form a pattern. */
const EPISODE_LENGTH = 4;

/** A pattern of operations on adjacent keys. `step` starts at 0, and `keyOffset` is relative to the first key. */
type Episode = (step: number) => { readonly f: "read" | "write"; readonly keyOffset: number };

/**
 * Patterns that expose violations. Writers ascend the keys and readers descend, so a reader that sees a later write
 * must then see the earlier one. Clients also read their own writes, and write after reading.
 */
const EPISODES: readonly Episode[] = [
  (step) => ({ f: "write", keyOffset: step }),
  (step) => ({ f: "read", keyOffset: EPISODE_LENGTH - 1 - step }),
  (step) => ({ f: "read", keyOffset: EPISODE_LENGTH - 1 - step }),
  (step) => ({ f: step % 2 === 0 ? "write" : "read", keyOffset: 0 }),
  (step) => ({ f: step % 2 === 0 ? "read" : "write", keyOffset: step }),
];

/** An infinite stream of reads and writes on `keyCount` keys. Written values are unique. */
export function sessionOps(mix: SessionsMix): Generator {
  return new SessionOps(mix, 0, new Map());
}

class SessionOps implements Generator {
  readonly #mix: SessionsMix;
  readonly #count: number;
  /** The number of operations generated for each thread. */
  readonly #counts: ReadonlyMap<ThreadId, number>;

  constructor(mix: SessionsMix, count: number, counts: ReadonlyMap<ThreadId, number>) {
    this.#mix = mix;
    this.#count = count;
    this.#counts = counts;
  }

  next(context: Context): Next {
    const thread = context.pickFree();
    if (thread === null) return { kind: "pending", rest: this };
    const own = this.#counts.get(thread) ?? 0;
    const template = this.#template(thread, own);
    return {
      kind: "op",
      op: { kind: "invoke", time: context.time, thread, ...template },
      rest: new SessionOps(this.#mix, this.#count + 1, new Map(this.#counts).set(thread, own + 1)),
    };
  }

  update(): Generator {
    return this;
  }

  #template(thread: ThreadId, own: number): Required<OpTemplate> {
    const { seed, keyCount } = this.#mix;
    const rng = random(seed, "episode", thread, Math.floor(own / EPISODE_LENGTH));
    const firstKey = rng.below(keyCount);
    const { f, keyOffset } = rng.pick(EPISODES)(own % EPISODE_LENGTH);
    const key = (firstKey + keyOffset) % keyCount;
    return { f, key, value: f === "write" ? this.#count + 1 : null };
  }
}
