import type { NotTested } from "../../../../core/verdicts/not-tested.ts";

export const REAL_SERVER_HINT =
  "To simulate the real PostgreSQL server, install it with `npx faultline doctor --fix postgresql`, and do not pin the role's engine to pglite.";

export const PGLITE_LIMIT: NotTested = {
  kind: "simulator-limit",
  message:
    "PGlite runs one transaction at a time, so it cannot show races between concurrent transactions.",
  hint: REAL_SERVER_HINT,
};

/** What one backend cannot do for several connections, or cannot do without real time. */
export const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/\bpg_(?:try_)?advisory_lock(?:_shared)?\s*\(/i, "a session-level advisory lock"],
  [/\bcreate\s+temp(?:orary)?\s+table\b(?![^;]*\bon\s+commit\s+drop)/i, "a temporary table"],
  [/\bpg_sleep(?:_for|_until)?\s*\(/i, "pg_sleep"],
  [/(?:^|;)\s*copy\b[^;]*\bfrom\s+stdin\b/i, "COPY FROM STDIN"],
  [
    /(?:^|;)\s*(?:prepare\s+(?!transaction\b)|deallocate\s|discard\s+all)/i,
    "PREPARE, DEALLOCATE or DISCARD ALL",
  ],
];
