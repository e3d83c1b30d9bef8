import { groupName, namePartsOf } from "../core/verdicts/failure-groups.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";

/**
 * Identifies the type of a violation regardless of when and where it occurred, such as `invariants/one-leader-a-term`,
 * `linearizable/nonlinearizable` or `availability/stall`. Runs with the same fingerprint most likely hit the same bug.
 * If several checkers fail, the one closest to the cause is used: invariants fail when the bug occurs, client-visible
 * anomalies follow, and unavailability comes last.
 * @returns null unless the run is invalid.
 */
export function fingerprintOf(verdict: Pick<VerdictDocument, "checkers">): string | null {
  const first = firstFailure(verdict);
  return first && `${first.checker}/${first.finding?.anomaly ?? "invalid"}`;
}

/** Like {@link fingerprintOf}, but tells more failures apart, such as two crashes. */
export function groupOf(verdict: Pick<VerdictDocument, "checkers">): string | null {
  const first = firstFailure(verdict);
  return first && groupName(first.checker, first.finding);
}

/** The fingerprint, or else the name of a failure that makes a run of real programs UNKNOWN, such as a stuck node. */
export function failureOf(verdict: Pick<VerdictDocument, "checkers" | "doubts">): string | null {
  return fingerprintOf(verdict) ?? verdict.doubts?.find((it) => it.name)?.name ?? null;
}

/** Whether a run has this fingerprint or this group. If it fails without the group's crash, that was not the cause. */
export function shows(
  run: { readonly fingerprint: string | null; readonly group?: string | null | undefined },
  failure: string,
): boolean {
  return (
    run.group === failure || run.group === namePartsOf(failure)[0] || run.fingerprint === failure
  );
}

function firstFailure(verdict: Pick<VerdictDocument, "checkers">) {
  const failures = Object.entries(verdict.checkers).filter(([, { valid }]) => valid === false);
  const [first] = failures.toSorted(([a], [b]) => distanceOf(a) - distanceOf(b));
  if (!first) return null;
  const [checker, { findings }] = first;
  return { checker, finding: findings?.[0] };
}

/** How far a checker's failure is from the root cause. */
function distanceOf(checker: string): number {
  if (checker === "invariants") return 0;
  return checker === "availability" ? 2 : 1;
}
