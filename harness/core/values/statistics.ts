export interface Interval {
  readonly low: number;
  readonly high: number;
}

/** The z-score for a two-sided 95% interval. */
const Z = 1.959963984540054;

/** The 95% confidence interval of `hits / tries` (Wilson, JASA 22, 1927). [0, 1] if there are no tries. */
export function wilson(hits: number, tries: number): Interval {
  if (tries === 0) return { low: 0, high: 1 };
  const rate = hits / tries;
  const z2 = Z * Z;
  const center = (rate + z2 / (2 * tries)) / (1 + z2 / tries);
  const half =
    (Z / (1 + z2 / tries)) * Math.sqrt((rate * (1 - rate)) / tries + z2 / (4 * tries * tries));
  return {
    low: hits === 0 ? 0 : Math.max(0, center - half),
    high: hits === tries ? 1 : Math.min(1, center + half),
  };
}

/** The number of clean runs needed to rule out a bug with this detection rate, at 95% confidence by default. */
export function runsToBelieve(rate: number, alpha = 0.05): number {
  if (rate >= 1) return 1;
  if (rate <= 0) return Number.POSITIVE_INFINITY;
  return Math.ceil(Math.log(alpha) / Math.log(1 - rate));
}

export function median(values: readonly number[]): number | null {
  const sorted = values.toSorted((left, right) => left - right);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? null;
}

/** The number at position `rank` in sorted order, in linear time on average (Hoare 1961). Reorders `values`. */
export function nthSmallest(values: Float64Array, rank: number): number {
  let low = 0;
  let high = values.length - 1;
  while (low < high) {
    const pivot = values[rank] as number;
    let left = low;
    let right = high;
    while (left <= right) {
      while ((values[left] as number) < pivot) left++;
      while ((values[right] as number) > pivot) right--;
      if (left > right) break;
      const moved = values[left] as number;
      values[left++] = values[right] as number;
      values[right--] = moved;
    }
    if (right < rank) low = left;
    if (rank < left) high = right;
  }
  return values[rank] as number;
}
