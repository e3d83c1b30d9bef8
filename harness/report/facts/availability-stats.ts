import type { Json } from "../../core/json.ts";
import type { OutcomeCounts, VerdictDocument } from "../../core/verdict-document.ts";

/** The availability statistics that summaries show, in display order. */
const HEADLINE_FIGURES = ["longestOutageMs", "recoveryMedianMs", "recoveryMaxMs"];

/** The number of operations that were still open at the end of the history. */
export function openCount({ invoked, ok, fail, info }: OutcomeCounts): number {
  return Math.max(0, invoked - ok - fail - info);
}

/** The number of operations that may or may not have taken effect. */
export function indeterminateCount(counts: OutcomeCounts): number {
  return counts.info + openCount(counts);
}

/** The outage and recovery times that were measured. */
export function availabilityFigures(
  verdict: VerdictDocument,
): readonly (readonly [string, Json])[] {
  const details = verdict.checkers.availability?.details ?? {};
  return HEADLINE_FIGURES.flatMap((name) => {
    const value = details[name];
    return typeof value === "number" ? [[name, value] as const] : [];
  });
}
