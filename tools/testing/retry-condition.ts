const GAPS = [
  "was never verified to be active",
  "was requested, but never started",
  "but that trigger never fired",
  "dropped none of the system's own traffic",
  "affected no request",
  "No operation was attempted while the fault",
  "No fault met a working system",
];
const FAILURES = ["INVALID", "stuck", "did not recover", "never healed"];

/**
 * Matches the error of a test whose run was UNKNOWN only because a fault was not tested, which a busy machine can cause.
 * Vitest accepts only a pattern. A verdict's reason names a crash, a stuck node or a failure to recover before any gap,
 * and an error without the reason never matches.
 */
export const RETRY_CONDITION = new RegExp(
  `^(?!.*(?:${FAILURES.join("|")}))(?=.*(?:\\bUNKNOWN\\b|expected 'unknown' to )).*(?:${GAPS.join("|")})`,
  "s",
);
