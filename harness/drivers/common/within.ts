import { setTimeout as sleep } from "node:timers/promises";

/**
 * Resolves to the result of `work`, or to the result of `onLate` if `work` has not settled after `timeoutMs` of real
 * time. A late result or rejection of `work` is ignored.
 */
export async function within<T, L>(
  timeoutMs: number,
  work: Promise<T>,
  onLate: () => L,
): Promise<T | L> {
  const isSettled = new AbortController();
  const late = sleep(timeoutMs, undefined, { signal: isSettled.signal }).then(onLate);
  late.catch(() => {});
  try {
    return await Promise.race([work, late]);
  } finally {
    isSettled.abort();
  }
}
