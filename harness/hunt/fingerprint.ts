import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";

/**
 * Identifies the type of a violation regardless of when and where it occurred, such as `invariants/one-leader-a-term`,
 * `linearizable/nonlinearizable` or `availability/stall`. Runs with the same fingerprint most likely hit the same bug.
 * If several checkers fail, the one closest to the cause is used: invariants fail when the bug occurs, client-visible
 * anomalies follow, and unavailability comes last.
 * @returns null unless the run is invalid.
 */
export function fingerprintOf(verdict: Pick<VerdictDocument, "checkers">): string | null {
  const failures = Object.entries(verdict.checkers).filter(([, { valid }]) => valid === false);
  const [first] = failures.toSorted(([a], [b]) => distanceOf(a) - distanceOf(b));
  if (!first) return null;
  const [checker, { findings }] = first;
  return `${checker}/${findings?.[0]?.anomaly ?? "invalid"}`;
}

/** How far a checker's failure is from the root cause. */
function distanceOf(checker: string): number {
  if (checker === "invariants") return 0;
  return checker === "availability" ? 2 : 1;
}
