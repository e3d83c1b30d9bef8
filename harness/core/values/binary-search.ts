/** The first index in `[start, end)` for which `isBefore` is false, or `end`. All true indexes must come first. */
export function partitionPoint(
  start: number,
  end: number,
  isBefore: (index: number) => boolean,
): number {
  let low = start;
  let high = end;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The first index in `[start, end)` that satisfies a monotonic predicate, or `end` if none does. */
export function firstIndexWhere(start: number, end: number, test: (at: number) => boolean): number {
  return partitionPoint(start, end, (at) => !test(at));
}

/** Counts the numbers below `limit` in a sorted array. */
export function countBelow(ascending: ArrayLike<number>, limit: number): number {
  return partitionPoint(0, ascending.length, (at) => (ascending[at] as number) < limit);
}
