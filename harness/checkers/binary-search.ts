/** Binary search: the first index in `[from, to)` that satisfies a monotonic predicate, or `to` if none does. */
export function firstIndexWhere(from: number, to: number, test: (at: number) => boolean): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Counts the numbers below `limit` in a sorted array. */
export function countBelow(ascending: Float64Array, limit: number): number {
  return firstIndexWhere(0, ascending.length, (at) => (ascending[at] ?? 0) >= limit);
}
