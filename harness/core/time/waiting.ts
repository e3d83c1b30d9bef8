import { NS_PER_MS } from "../ids.ts";
import type { Clock } from "./clock.ts";

/** Resolves after `durationMs` on this clock, or as soon as `signal` aborts. Never rejects. */
export function sleep(clock: Clock, durationMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const finish = (): void => {
      cancel();
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const cancel = clock.schedule(clock.now() + durationMs * NS_PER_MS, finish);
    signal?.addEventListener("abort", finish, { once: true });
  });
}

/**
 * Returns the result of `work`, or of `onLate` if `work` has not settled within `timeoutMs` on this clock. A late
 * result or rejection is ignored.
 */
export function withDeadline<T>(
  clock: Clock,
  timeoutMs: number,
  work: Promise<T>,
  onLate: () => T | Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = clock.schedule(clock.now() + timeoutMs * NS_PER_MS, () => {
      try {
        resolve(onLate());
      } catch (thrown) {
        reject(thrown);
      }
    });
    // A promise settles only once, so these calls have no effect after `onLate`.
    work.then(
      (value) => {
        cancel();
        resolve(value);
      },
      (thrown: unknown) => {
        cancel();
        reject(thrown);
      },
    );
  });
}
