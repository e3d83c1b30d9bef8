import { assert } from "../core/assert.ts";
import { messageOf } from "../core/errors.ts";
import type { History } from "../core/history/history.ts";
import type { CheckBudget, Checker } from "../core/verdicts/checker.ts";
import { withLines } from "../core/verdicts/render.ts";
import { type CheckerResult, type Validity, worst } from "../core/verdicts/verdict.ts";
import { explained } from "./explained.ts";
import { checkWithinLimits } from "./limits.ts";

/** Returns the results by checker name. Checkers run one at a time, so each has the CPU and its full budget. */
export async function composeCheckers(
  checkers: readonly Checker[],
  history: History,
  budget: CheckBudget,
): Promise<Readonly<Record<string, CheckerResult>>> {
  const results = new Map<string, CheckerResult>();
  for (const checker of checkers) {
    assert(!results.has(checker.name), `two checkers are named ${checker.name}`);
    results.set(checker.name, await checkSafely(checker, history, budget));
  }
  return Object.fromEntries(results);
}

/** The worst of all results. */
export function overall(results: Readonly<Record<string, CheckerResult>>): Validity {
  return worst(Object.values(results).map(({ valid }) => valid));
}

export async function checkSafely(
  checker: Checker,
  history: History,
  budget: CheckBudget,
): Promise<CheckerResult> {
  try {
    const result = await checkWithinLimits(checker, history, budget);
    return withLines(explained(checker, result), history);
  } catch (thrown) {
    return {
      valid: "unknown",
      reason: `The checker '${checker.name}' crashed: ${messageOf(thrown)}`,
      details: { stack: thrown instanceof Error ? (thrown.stack ?? null) : null },
    };
  }
}
