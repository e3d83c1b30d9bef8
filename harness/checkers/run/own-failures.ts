import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import type { CheckBudget, Checker } from "../../core/verdicts/checker.ts";
import { groupName } from "../../core/verdicts/failure-groups.ts";
import { failuresIn } from "../../core/verdicts/named-failure.ts";
import { type CheckerResult, withDoubts } from "../../core/verdicts/verdict.ts";
import { checkSafely } from "../compose.ts";
import { ownFailures } from "../health/failed-faults.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/** A fault that merely lasts too long is no reason to crash, or to fail an assertion. */
const INSIDE_NODES = ["nodes", "logs", "invariants"];

/**
 * Puts Faultline's own failures first, as the result `faultline`, and blames the system for nothing that they can have
 * caused. A violation stands if the history shows it before any damage and before the final reads, which need healed nodes.
 */
export async function withOwnFailures(
  results: Results,
  checkers: readonly Checker[],
  history: History,
  budget: CheckBudget,
): Promise<Results> {
  const failures = ownFailures(history);
  if (failures.length === 0) return results;
  const damageIndex = Math.min(...failures.map((it) => it.damageIndex));
  const endIndex = Math.min(damageIndex, finalPhaseIndex(history));
  const trusted = endIndex === Infinity ? history : history.before(endIndex);
  const doubts = [...new Set(failures.map((it) => it.reason))].map((reason) => ({ reason }));
  const revised: Record<string, CheckerResult> = {
    faultline: withDoubts({ valid: "unknown" }, doubts),
    ...results,
  };
  for (const checker of checkers) {
    const { name } = checker;
    const result = results[name];
    const [first] = result ? failuresIn(result) : [];
    if (!first || (damageIndex === Infinity && INSIDE_NODES.includes(name))) continue;
    if (result?.valid === false) {
      const earlier = await checkSafely(checker, trusted, budget);
      if (earlier.valid === false) {
        revised[name] = earlier;
        continue;
      }
    }
    const reason = `Faultline's own failure can explain ${groupName(name, first)}, so the system is not blamed for it.`;
    const details = result?.valid === "unknown" ? result.details : undefined;
    revised[name] = withDoubts({ valid: "unknown", ...(details && { details }) }, [{ reason }]);
  }
  return revised;
}
