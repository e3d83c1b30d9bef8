import { UsageError } from "../../core/errors.ts";

/** The environment variable that sets how many real seconds one event may take. */
export const WATCHDOG_VARIABLE = "FAULTLINE_WATCHDOG_SECONDS";
const DEFAULT_SECONDS = 20;

/** @param slowdown multiplies the default. @throws UsageError if the variable is not a positive number. */
export function watchdogSeconds(slowdown = 1): number {
  const given = process.env[WATCHDOG_VARIABLE];
  const seconds = Number(given ?? DEFAULT_SECONDS * slowdown);
  if (seconds > 0 && Number.isFinite(seconds)) return seconds;
  throw new UsageError(`${WATCHDOG_VARIABLE} must be a positive number of seconds, got '${given}'`);
}
