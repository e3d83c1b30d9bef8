import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import type { RandomGenerator } from "pure-rand/types/RandomGenerator";

/** A non-negative safe integer that determines every random choice of a run. */
export type Seed = number;

/** A stream of random integers with its own state. Two streams with the same seed produce the same numbers. */
export interface Random {
  /** An integer from 0 up to, not including, `limit`. */
  below(limit: number): number;
  /** An integer from `low` to `high`, both included. */
  between(low: number, high: number): number;
  /** True with probability `numerator / denominator`. */
  chance(numerator: number, denominator: number): boolean;
  /** One of a non-empty list. */
  pick<T>(list: readonly T[]): T;
  /** The same elements in random order. */
  shuffle<T>(list: readonly T[]): readonly T[];
}

/**
 * Derives a seed from `seed` and the purpose only, never from earlier samples. Removing one fault from a run therefore
 * does not change the other random choices.
 */
export function deriveSeed(seed: Seed, ...purpose: readonly (string | number)[]): Seed {
  let low = mix(0x9e3779b9 ^ (seed >>> 0));
  let high = mix(0x85ebca6b ^ Math.floor(seed / 0x1_0000_0000));
  for (const part of purpose) {
    const text = typeof part === "number" ? `#${part}` : part;
    for (let i = 0; i < text.length; i++) {
      low = mix(low ^ text.charCodeAt(i));
      high = mix(high + low);
    }
    low = mix(low + high + 0x165667b1);
  }
  return (high & 0x1f_ffff) * 0x1_0000_0000 + (low >>> 0);
}

/** The stream for one purpose: `random(seed, "partition", 3)`. */
export function random(seed: Seed, ...purpose: readonly (string | number)[]): Random {
  return new SeededRandom(deriveSeed(seed, ...purpose));
}

/** A class, because many streams are used only once: objects with five closures took a tenth of a run's memory. */
class SeededRandom implements Random {
  readonly #generator: RandomGenerator;

  constructor(seed: Seed) {
    this.#generator = xoroshiro128plus((seed ^ Math.floor(seed / 0x1_0000_0000)) | 0);
  }

  below(limit: number): number {
    return uniformInt(this.#generator, 0, limit - 1);
  }

  between(low: number, high: number): number {
    return uniformInt(this.#generator, low, high);
  }

  chance(numerator: number, denominator: number): boolean {
    return this.below(denominator) < numerator;
  }

  pick<T>(list: readonly T[]): T {
    return list[this.below(list.length)] as T;
  }

  /** Fisher-Yates (Knuth, TAOCP 2, 3.4.2, algorithm P). */
  shuffle<T>(list: readonly T[]): readonly T[] {
    const result = [...list];
    for (let i = result.length - 1; i > 0; i--) {
      const j = this.below(i + 1);
      [result[i], result[j]] = [result[j] as T, result[i] as T];
    }
    return result;
  }
}

/**
 * The `n`th random integer of a seed, in [0, limit), computed without a stream. Immutable values use it, so that they can
 * store a seed and a counter instead of a generator's state.
 * @param limit a positive safe integer. The probabilities of two outcomes differ by at most `limit / 2^53`.
 */
export function drawBelow(seed: Seed, n: number, limit: number): number {
  const low = mix((seed >>> 0) + mix(n ^ 0x3c6ef372));
  const high = mix(low + mix(Math.floor(n / 0x1_0000_0000) + Math.floor(seed / 0x1_0000_0000)));
  const bits = mix(high + 0x27d4eb2f);
  return ((high & 0x1f_ffff) * 0x1_0000_0000 + (bits >>> 0)) % limit;
}

/** The 32-bit finalizer of MurmurHash3: every input bit changes about half of the output bits. */
function mix(word: number): number {
  let bits = word | 0;
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return bits ^ (bits >>> 16);
}

/** An integer from `low` to `high`, for which each order of magnitude is equally likely. */
export function logUniform(stream: Random, low: number, high: number): number {
  return Math.round(low * (high / low) ** (stream.between(0, 1_000) / 1_000));
}
