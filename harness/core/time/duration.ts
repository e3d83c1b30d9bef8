import { UsageError } from "../errors.ts";
import { durationMs } from "../plans/thresholds.ts";

/** A number of seconds, or a text such as `500ms`, `30s`, `2m` or `1h`. */
export type Duration = number | `${number}${"ms" | "s" | "m" | "h"}`;

/** @throws UsageError if the value of `option` is no duration. */
export function millisecondsOf(option: string, given: Duration): number {
  const ms = given === 0 ? 0 : durationMs(typeof given === "number" ? `${given}s` : given);
  if (ms !== null) return ms;
  throw new UsageError(`${option} is ${JSON.stringify(given)}, which is not a duration`, {
    hint: 'Write a number of seconds, or a text such as "30s" or "2m".',
  });
}
