const LIFETIME_FACTOR = 10;

interface CacheEntry<T> {
  readonly value: T;
  readonly untilMs: number;
}

/** Caches each result for ten times as long as it took to compute, so that frequent polling stays cheap. */
export function cachedByCost<T>(
  make: (key: string) => T,
  nowMs: () => number = () => performance.now(),
): (key: string) => T {
  const cache = new Map<string, CacheEntry<T>>();
  return (key) => {
    const startMs = nowMs();
    for (const [other, { untilMs }] of cache) if (untilMs <= startMs) cache.delete(other);
    const before = cache.get(key);
    if (before !== undefined) return before.value;
    const value = make(key);
    const endMs = nowMs();
    cache.set(key, { value, untilMs: endMs + LIFETIME_FACTOR * (endMs - startMs) });
    return value;
  };
}
