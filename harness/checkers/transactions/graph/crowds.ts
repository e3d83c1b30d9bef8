import { plural } from "../../../core/values/plural.ts";

/** A key or version with at most this many reader-writer pairs is never crowded. */
const FEW = 10_000;
/** Maximum total number of rw edges for the keys or versions that exceed `FEW`. */
const MOST_PAIRS = 5_000_000;

/**
 * Finds the crowded keys or versions: those with too many reader-writer pairs for one rw edge per pair. Their readers
 * get an edge only to the writer that completed first, so cycles may be missed. The largest are marked first.
 * @param pairs the number of pairs, by key or by version.
 */
export function crowdedAmong(
  pairs: Iterable<readonly [id: number, count: number]>,
): readonly number[] {
  const many = [...pairs].filter(([, count]) => count > FEW).sort(([, a], [, b]) => a - b);
  let total = 0;
  return many.flatMap(([id, count]) => {
    total += count;
    return total > MOST_PAIRS ? [id] : [];
  });
}

/** One sentence on why cycles may have been missed for these key names. Null if there are no keys. */
export function crowdDoubt(keys: readonly string[]): string | null {
  const [first] = keys;
  if (first === undefined) return null;
  const others = keys.length > 1 ? ` and ${plural(keys.length - 1, "other key")}` : "";
  return `Too many reads of ${first}${others} missed too many writes to check every pair, so anomalies may have been missed.`;
}
