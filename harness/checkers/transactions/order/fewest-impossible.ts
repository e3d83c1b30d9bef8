/** Maximum number of searches. A count instead of a timeout, so the result does not depend on machine load. */
const MOST_SEARCHES = 300;

export interface Fewest {
  readonly transactions: readonly number[];
  /** False if shrinking reached its limit, so a smaller set may exist. */
  readonly isSmallest: boolean;
}

/**
 * Shrinks a set of transactions that has no valid order to a minimal one, by delta debugging (Zeller and Hildebrandt
 * 2002). Removing a transaction and the reads from it only removes constraints, so an impossible subset is a
 * counterexample for the whole set.
 */
export function fewestImpossible(
  all: readonly number[],
  isImpossible: (some: readonly number[]) => boolean,
): Fewest {
  let transactions = all;
  let left = MOST_SEARCHES;
  for (let size = Math.ceil(all.length / 2); ; size = Math.ceil(size / 2)) {
    const before = transactions.length;
    for (let from = 0; from < transactions.length; ) {
      if (left-- === 0) return { transactions, isSmallest: false };
      const rest = transactions.filter((_, at) => at < from || at >= from + size);
      if (isImpossible(rest)) transactions = rest;
      else from += size;
    }
    if (size === 1 && transactions.length === before) return { transactions, isSmallest: true };
  }
}
