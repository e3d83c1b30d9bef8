import type { TransactionShape } from "../../harness/core/plans/plan.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Context, Generator, Next } from "../../harness/generator/generator.ts";
import { pendingUntilEvent } from "../../harness/generator/index.ts";
import { KeyPool } from "./key-pool.ts";

export interface TransactionMix extends TransactionShape {
  readonly seed: Seed;
  /** Keys in use at a time. */
  readonly keyCount: number;
  /** The micro-operation that writes. */
  readonly writer: "append" | "w";
  /** Whether odd-numbered clients only read. */
  readonly readers: boolean;
  /**
   * Whether readers also read retired keys. Writes that fail during a fault use up keys, whose state would otherwise
   * never be observed. Default: false.
   */
  readonly turns?: boolean;
}

/** An infinite stream of transactions, with equally many reads and writes. Values are unique per key. */
export function transactionOps(mix: TransactionMix): Generator {
  return new TransactionOps(mix, 0, KeyPool.of(mix.keyCount));
}

interface Choice {
  readonly isReader: boolean;
  readonly txn: readonly Json[];
  readonly pool: KeyPool;
}

class TransactionOps implements Generator {
  readonly #mix: TransactionMix;
  readonly #count: number;
  readonly #pool: KeyPool;
  /** Computed lazily. */
  #choice: Choice | null = null;

  constructor(mix: TransactionMix, count: number, pool: KeyPool) {
    this.#mix = mix;
    this.#count = count;
    this.#pool = pool;
  }

  next(context: Context): Next {
    const thread = context.pickFree();
    if (thread === null) return pendingUntilEvent(this);
    const isReader = this.#mix.readers && Number(thread) % 2 === 1;
    if (this.#choice?.isReader !== isReader)
      this.#choice = generateTransaction(this.#mix, this.#count, this.#pool, isReader);
    const { pool, txn: value } = this.#choice;
    return {
      kind: "op",
      op: { kind: "invoke", time: context.time, thread, f: "txn", value },
      rest: new TransactionOps(this.#mix, this.#count + 1, pool),
    };
  }

  update(): Generator {
    return this;
  }
}

function generateTransaction(
  mix: TransactionMix,
  count: number,
  before: KeyPool,
  isReader: boolean,
): Choice {
  const { keyDistribution, maxLength, minLength, seed, turns, writer } = mix;
  const rng = random(seed, "txn", count);
  const txn: Json[] = [];
  const looksBack = turns === true && isReader && rng.chance(1, 4);
  let pool = before;
  for (let left = rng.between(minLength, maxLength); left > 0; left--) {
    const place = pool.drawPlace(rng, keyDistribution);
    const key = looksBack ? pool.drawRecentKey(rng) : pool.keyAt(place);
    if (rng.chance(1, 2) || isReader) txn.push(["r", key, null]);
    else {
      const written = pool.write(place, writesOf(pool.keyAt(place), mix));
      pool = written.pool;
      txn.push([writer, key, written.value]);
    }
  }
  return { isReader, txn, pool };
}

/**
 * How many writes a key gets before it is retired. With Zipf, as in Elle, the chance of `n` writes is proportional to
 * 1 / n, so that a run has both many short-lived keys and a few long lists.
 */
function writesOf(key: number, { maxWritesPerKey, seed, writesPerKey }: TransactionMix): number {
  if (writesPerKey !== "zipf") return maxWritesPerKey;
  const rng = random(seed, "writes", key);
  const octaves = 32 - Math.clz32(Math.min(maxWritesPerKey, 2 ** 30));
  // Rejection sampling with integers, which gives the same result on every machine.
  for (;;) {
    const low = 2 ** rng.below(octaves);
    const count = low + rng.below(low);
    if (count <= maxWritesPerKey && rng.chance(low, count)) return count;
  }
}
