import type { RunData } from "../run-data.ts";

/** A caveat for a violation under faults that the system does not claim to tolerate, or else null. */
export function beyondClaimText({ plan, verdict }: RunData): string | null {
  const { faultsBeyondClaim = [], system } = plan ?? {};
  if (verdict.valid !== false || faultsBeyondClaim.length === 0) return null;
  return `${system} does not claim to tolerate ${faultsBeyondClaim.join(", ")}, so this violation may be expected.`;
}
