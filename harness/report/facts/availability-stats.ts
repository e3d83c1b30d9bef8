import { z } from "zod";
import { shareText } from "../../core/text/numbers.ts";
import type { Json } from "../../core/values/json.ts";
import type { OutcomeCounts, VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { figureText } from "../text/labels.ts";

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

/** The share of operations that succeeded, without the final reads. */
export function okShareText({ checkers, ops: { total } }: VerdictDocument): string {
  const share = checkers.availability?.details?.okShare;
  return typeof share === "number" ? shareText(share, 1) : shareText(total.ok, total.invoked);
}

const byTypeSchema = z.object({
  byF: z.record(
    z.string(),
    z.object({ longestOutageMs: z.number(), recoveryMaxMs: z.number().optional() }),
  ),
  didNotRecover: z.array(z.string()).default([]),
});

export interface TypeAvailability {
  readonly type: string;
  /** The longest outage. */
  readonly outage: string;
  /** The longest outage between a heal and the next success, or `never`. Null if it was not measured. */
  readonly recovery: string | null;
}

export function availabilityByType({ checkers }: VerdictDocument): readonly TypeAvailability[] {
  const { byF = {}, didNotRecover: lost = [] } =
    byTypeSchema.safeParse(checkers.availability?.details).data ?? {};
  return Object.entries(byF).map(([type, { longestOutageMs, recoveryMaxMs }]) => {
    const slowest = recoveryMaxMs === undefined ? null : figureText("recoveryMs", recoveryMaxMs);
    const recovery = lost.includes(type) ? "never" : slowest;
    return { type, outage: figureText("outageMs", longestOutageMs), recovery };
  });
}

export function didNotRecover({ checkers }: VerdictDocument): boolean {
  return checkers.availability?.details?.didNotRecover !== undefined;
}
