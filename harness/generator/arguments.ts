import { UsageError } from "../core/errors.ts";
import { NS_PER_MS, type TimeNs } from "../core/ids.ts";

/** @throws UsageError unless `count` is an integer of at least `least`. */
export function checkCount(combinator: string, count: number, least = 0): void {
  if (Number.isSafeInteger(count) && count >= least) return;
  throw new UsageError(`${combinator}: ${count} is not a valid count`, {
    hint: `Use an integer of at least ${least}.`,
  });
}

/** Converts a duration to nanoseconds. @throws UsageError unless `durationMs` is finite and not negative. */
export function durationNs(combinator: string, durationMs: number): TimeNs {
  const duration = Math.round(durationMs * NS_PER_MS);
  if (Number.isSafeInteger(duration) && duration >= 0) return duration;
  throw new UsageError(`${combinator}: ${durationMs} is not a valid duration`, {
    hint: "Use a non-negative number of milliseconds.",
  });
}
