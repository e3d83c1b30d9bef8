// Everything that changes the checkers' results before they become the verdict of a run, in order.

import type { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { hasRealPrograms } from "../../core/plans/plan.ts";
import type { CheckBudget, Checker } from "../../core/verdicts/checker.ts";
import { failuresIn } from "../../core/verdicts/named-failure.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { withAgeOfLoss } from "../explain/age-of-loss.ts";
import { withEarlierCrash } from "../explain/earlier-crash.ts";
import { explainViolation } from "../explain/explain.ts";
import { withServerDataLoss } from "../explain/server-data-loss.ts";
import { symptomsIn } from "../symptoms/symptoms.ts";
import { withoutKnownFailures } from "./known-failures.ts";
import { withOwnFailures } from "./own-failures.ts";
import type { CheckedRun } from "./run-checkers.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/** How the results came about. */
interface Checking {
  readonly history: History;
  readonly run: CheckedRun;
  readonly checkers: readonly Checker[];
  readonly budget: CheckBudget;
}

/**
 * Amends results in three stages. No pass makes a result INVALID, and only the last can make one VALID.
 * @returns also the names of the known failures that occurred.
 */
export async function amended(
  found: Results,
  { budget, checkers, history, run }: Checking,
): Promise<{ readonly results: Results; readonly known: readonly string[] }> {
  const { plan, traits } = run;
  let results = found;
  const each = (pass: (result: CheckerResult, checker: string) => CheckerResult): Results =>
    Object.fromEntries(Object.entries(results).map(([name, it]) => [name, pass(it, name)]));

  // 1. Withdraw what Faultline itself may have caused: INVALID becomes UNKNOWN. This comes first, so that the later
  //    passes neither explain nor accept a failure that is not the system's.
  if (plan.driver === "sim") results = withDeparture(results, history);
  if (hasRealPrograms(plan)) results = await withOwnFailures(results, checkers, history, budget);

  // 2. Describe the violations that remain. No validity changes.

  // Adds the faults that were active when a write went missing, and the number of lost writes.
  results = each((it, checker) => explainViolation(checker, it, history, plan.driver));
  if (traits.isOpaque) {
    // Names a lost write as recent or old, by those faults.
    results = each((it) => withAgeOfLoss(it, history));
    // Adds to a failure's name the crash that came before it.
    results = each((it, checker) => withEarlierCrash(checker, it, history));
  }
  // Adds to the message that a simulated server had lost data, and which setting allowed that.
  results = each((it) => withServerDataLoss(it, history));

  // 3. Remove the failures that the user has listed as known. This comes last, because it matches their complete names.
  const { knownFailures = [] } = plan;
  const symptoms =
    hasRealPrograms(plan) && knownFailures.length > 0 ? symptomsIn(results, history) : [];
  return withoutKnownFailures(results, knownFailures, sdkAssertionsIn(history), symptoms);
}

/**
 * The simulator's departure from reality, or a call that it refused, may have caused any failure. Such a run cannot be
 * INVALID, so it cannot be VALID either.
 */
function withDeparture(results: Results, history: History): Results {
  const [reason] = harnessNotes(history).flatMap((it) =>
    it.note === "incident" && ["departure", "refusal"].includes(it.kind) ? it.message : [],
  );
  if (reason === undefined) return results;
  return Object.fromEntries(
    Object.entries(results).map(([name, it]) => [
      name,
      failuresIn(it).length > 0 || name === "nodes" ? { valid: "unknown", reason } : it,
    ]),
  );
}

function sdkAssertionsIn(history: History): readonly string[] {
  return harnessNotes(history).flatMap((it) => {
    if (it.note === "assertions") return [...it.held, ...it.neverHeld];
    return it.note === "invariant" && it.sdk ? it.name : [];
  });
}
