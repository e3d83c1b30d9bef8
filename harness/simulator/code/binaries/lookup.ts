export interface Range {
  readonly start: number;
  readonly end: number;
}

/** Returns the index of the last of the sorted items that starts at or before an address, or -1. */
export function indexAt(items: readonly { readonly start: number }[], address: number): number {
  let low = 0;
  for (let high = items.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if ((items[middle] as Range).start <= address) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

export function rangeAt<T extends Range>(sorted: readonly T[], address: number): T | undefined {
  const range = sorted[Math.max(0, indexAt(sorted, address))];
  return range && range.start <= address && address < range.end ? range : undefined;
}

export function memoize<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const values = new Map<Key, Value>();
  return (key) => {
    let value = values.get(key);
    if (value === undefined) {
      value = compute(key);
      values.set(key, value);
    }
    return value;
  };
}
