import type { TransactionShape } from "../../harness/core/plans/plan.ts";
import type { Random } from "../../harness/core/random.ts";
import { PersistentList } from "../../harness/core/values/persistent-list.ts";

/** About the number of keys used in a few seconds, which is the duration of a fault. */
const RECENT_KEYS = 20;

/** Limits the exponential distribution. Keys beyond it would practically never be chosen. */
const MAX_BITS = 30;

/**
 * An immutable pool of `keyCount` active keys, as in Elle. A key that has had all its writes is
 * replaced by a new one, so that lists stay short.
 */
export class KeyPool {
  readonly #keys: PersistentList<number>;
  /** The number of writes to the key in each slot. */
  readonly #writes: PersistentList<number>;
  readonly #nextKey: number;

  private constructor(
    keys: PersistentList<number>,
    writes: PersistentList<number>,
    nextKey: number,
  ) {
    this.#keys = keys;
    this.#writes = writes;
    this.#nextKey = nextKey;
  }

  static of(keyCount: number): KeyPool {
    const keys = PersistentList.of(keyCount, (slot) => slot);
    const writes = PersistentList.of(keyCount, () => 0);
    return new KeyPool(keys, writes, keyCount);
  }

  /** Picks a random slot. */
  drawPlace(rng: Random, distribution: TransactionShape["keyDistribution"]): number {
    const count = this.#keys.length;
    if (distribution === "uniform") return rng.below(count);
    const bits = Math.min(count, MAX_BITS);
    const highestBit = 31 - Math.clz32(rng.between(1, 2 ** bits - 1));
    return count - bits + highestBit;
  }

  /** Picks one of the newest keys, active or retired. */
  drawRecentKey(rng: Random): number {
    return this.#nextKey - 1 - rng.below(Math.min(this.#nextKey, RECENT_KEYS));
  }

  keyAt(slot: number): number {
    return this.#keys.at(slot);
  }

  /** Returns the next unique value for the key in a slot, and the updated pool. */
  write(slot: number, writeCount: number): { readonly value: number; readonly pool: KeyPool } {
    const value = this.#writes.at(slot) + 1;
    if (value < writeCount)
      return {
        value,
        pool: new KeyPool(this.#keys, this.#writes.with(slot, value), this.#nextKey),
      };
    const keys = this.#keys.with(slot, this.#nextKey);
    return { value, pool: new KeyPool(keys, this.#writes.with(slot, 0), this.#nextKey + 1) };
  }
}
