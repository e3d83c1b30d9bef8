import { countBelow } from "../../../core/values/binary-search.ts";
import type { CounterAdd, CounterHistory, CounterRead } from "./counter-history.ts";

/** The lowest and highest value that a read may return. Both are sums of adds. */
export interface Bounds {
  readonly low: bigint;
  readonly high: bigint;
}

/** The values that one read of a counter may return. */
export interface ReadBounds {
  /** Allows any subset of the adds that were invoked before the read completed. */
  readonly possible: Bounds;
  /** Also requires every add that was acknowledged before the read started. */
  readonly recent: Bounds;
}

/**
 * The bounds of every read, as in Jepsen's `counter`, with support for decrements. An add acknowledged before the read
 * started moves both bounds. Any other add invoked before the read completed only widens them.
 * Bounds are necessary but not sufficient: a value between them need not be a sum of adds.
 */
export function readBounds({ adds, reads }: CounterHistory): readonly ReadBounds[] {
  const called = prefixSums(adds, ({ callLine }) => callLine);
  const ended = prefixSums(
    adds.filter(({ endLine }) => endLine !== Number.POSITIVE_INFINITY),
    ({ endLine }) => endLine,
  );
  return reads.map(({ callLine, endLine }) => {
    const begun = called.before(endLine);
    const over = ended.before(callLine);
    return {
      possible: { low: begun.down, high: begun.up },
      recent: { low: over.up + begun.down, high: over.down + begun.up },
    };
  });
}

/** The bounds of a final read: all acknowledged adds, plus any of the indeterminate ones. */
export function finalBounds(adds: readonly CounterAdd[]): Bounds {
  let [low, high] = [0n, 0n];
  for (const { delta, endLine } of adds) {
    const isCertain = endLine !== Number.POSITIVE_INFINITY;
    if (isCertain || delta < 0n) low += delta;
    if (isCertain || delta > 0n) high += delta;
  }
  return { low, high };
}

/** How far two settled reads may differ, because an indeterminate add can take effect between them. */
export function openBounds(adds: readonly CounterAdd[]): Bounds {
  return finalBounds(adds.filter(({ endLine }) => endLine === Number.POSITIVE_INFINITY));
}

/** The search in `reachableTotals` uses one bit for each value between the bounds. */
const MAX_SEARCHED_RANGE = 1n << 16n;

/**
 * Tells whether a value within `finalBounds` is the sum of all acknowledged adds and a subset of the indeterminate ones. If the
 * bounds are too far apart to search, every value passes.
 */
export function reachableTotals(adds: readonly CounterAdd[]): (value: bigint) => boolean {
  const { high, low } = finalBounds(adds);
  if (high - low > MAX_SEARCHED_RANGE) return () => true;
  // The low bound includes every indeterminate decrement, so omitting one raises the total.
  let reachable = 1n;
  for (const { delta, endLine } of adds)
    if (endLine === Number.POSITIVE_INFINITY)
      reachable |= reachable << (delta < 0n ? -delta : delta);
  return (value) => ((reachable >> (value - low)) & 1n) === 1n;
}

export function isWithin({ value }: CounterRead, { low, high }: Bounds): boolean {
  return low <= value && value <= high;
}

interface Sums {
  /** The sums of the positive and of the negative adds before this history index. */
  before(line: number): { readonly up: bigint; readonly down: bigint };
}

function prefixSums(adds: readonly CounterAdd[], lineOf: (add: CounterAdd) => number): Sums {
  const sorted = adds.toSorted((a, b) => lineOf(a) - lineOf(b));
  const lines = Float64Array.from(sorted, lineOf);
  const up = [0n];
  const down = [0n];
  for (const [at, { delta }] of sorted.entries()) {
    up.push((up[at] as bigint) + (delta > 0n ? delta : 0n));
    down.push((down[at] as bigint) + (delta < 0n ? delta : 0n));
  }
  return {
    before(line) {
      const count = countBelow(lines, line);
      return { up: up[count] as bigint, down: down[count] as bigint };
    },
  };
}
