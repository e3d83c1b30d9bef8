import { LADDER_CHECKER, type Ladder, ladderIn } from "../../core/verdicts/ladder.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";

/**
 * The run's result for each consistency model, or null if the `ladder` checker did not run. A model with its own
 * checker also counts as claimed, although the `ladder` checker is not asked to enforce it a second time.
 */
export function ladderOfRun({ checkers }: Pick<VerdictDocument, "checkers">): Ladder | null {
  const ladder = ladderIn(checkers[LADDER_CHECKER]?.details);
  if (ladder === null) return null;
  const rungs = ladder.rungs.map((rung) => ({
    ...rung,
    isClaimed: rung.isClaimed || Object.hasOwn(checkers, rung.model),
  }));
  return { ...ladder, rungs };
}
