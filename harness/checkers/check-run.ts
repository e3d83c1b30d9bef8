// The entry for checking a run: the workload's checkers and the health checkers give one verdict.
// To check a history without a run, see check-history.ts. To look up checkers and models, see catalog.ts.

import type { History } from "../core/history/history.ts";
import { type HarnessNote, harnessNotes } from "../core/history/notes.ts";
import { NS_PER_MS } from "../core/ids.ts";
import { CHECKER_MEMORY_MB } from "../core/plans/limits.ts";
import { plural } from "../core/values/plural.ts";
import type { CheckerResult, Validity } from "../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { composeCheckers, overall } from "./compose.ts";
import { withAgeOfLoss } from "./explain/age-of-loss.ts";
import { withEarlierCrash } from "./explain/earlier-crash.ts";
import { explainViolation } from "./explain/explain.ts";
import { withServerDataLoss } from "./explain/server-data-loss.ts";
import { hasLogResults, logs } from "./health/logs.ts";
import { countFaults } from "./health/nemesis-coverage.ts";
import { countOutcomes } from "./health/stats.ts";
import { withoutKnownFailures } from "./run/known-failures.ts";
import { notTestedIn } from "./run/not-tested.ts";
import { type CheckedRun, checkersOf } from "./run/run-checkers.ts";

export type { Leadership } from "./health/missing-failover.ts";
export { programs, programsCompleted } from "./programs.ts";
export { modelOutcomesOf } from "./run/model-outcomes.ts";
export type { CheckedRun };

/** Runs all checkers of a run on its history. The verdict depends only on these two arguments. */
export async function verdictOf(history: History, run: CheckedRun): Promise<VerdictDocument> {
  const { plan, traits } = run;
  // Only the history shows that a user's program has assertions.
  const hasAssertions =
    !traits.asserts &&
    harnessNotes(history).some(({ note }) => note === "invariant" || note === "assertions");
  const checkers = [
    ...checkersOf(run, hasAssertions),
    ...(hasLogResults(history) ? [logs({ beyondClaim: plan.faultsBeyondClaim })] : []),
  ];
  const checked = await composeCheckers(checkers, history, {
    timeoutMs: plan.checkerTimeoutMs,
    memoryMb: CHECKER_MEMORY_MB,
    allowUndecided: plan.allowUndecided,
  });
  const departure = notesOf(harnessNotes(history), "incident").find(
    // A run in which the program caught a refusal can be valid, but the refusal may be the cause of any other result.
    (it) => it.kind === "departure" || (it.kind === "refusal" && overall(checked) !== true),
  );
  const inconclusive = departure && ({ valid: "unknown", reason: departure.message } as const);
  const explain = (name: string, result: CheckerResult): CheckerResult => {
    const blamed = explainViolation(name, result, history, plan.driver);
    const grouped = traits.isOpaque
      ? withEarlierCrash(name, withAgeOfLoss(blamed, history), history)
      : blamed;
    return withServerDataLoss(grouped, history);
  };
  // The simulator's departure from reality may have caused any violation.
  const all = Object.fromEntries(
    Object.entries(checked).map(([name, it]) => [
      name,
      inconclusive && (it.valid === false || name === "nodes") ? inconclusive : explain(name, it),
    ]),
  );
  const { known, results } = withoutKnownFailures(all, plan.knownFailures);
  const valid = overall(results);
  const verdict = documentOf(history, run, {
    valid,
    reason: reasonOf(valid, results, history),
    results,
  });
  if (known.length === 0) return verdict;
  const rest = valid === true ? "No other violation was found." : verdict.reason;
  const reason = valid === false ? rest : `A known failure occurred (${known.join("; ")}). ${rest}`;
  return { ...verdict, reason, knownFailures: known };
}

/** An UNKNOWN verdict with the run's statistics, for a history that has not been checked. */
export function unknownVerdict(
  history: History,
  run: Pick<CheckedRun, "plan" | "limits">,
  reason: string,
): VerdictDocument {
  return documentOf(history, run, { valid: "unknown", reason, results: {} });
}

interface CombinedResult {
  readonly valid: Validity;
  readonly reason: string;
  readonly results: Readonly<Record<string, CheckerResult>>;
}

function documentOf(
  history: History,
  { plan, limits }: Pick<CheckedRun, "plan" | "limits">,
  { valid, reason, results }: CombinedResult,
): VerdictDocument {
  const notes = harnessNotes(history);
  const { seed, system, workload, driver, bugs, startedAt, reproduce } = plan;
  const finished = notesOf(notes, "finished").at(-1);
  const [seen] = notesOf(notes, "assertions");
  return {
    schema: 1,
    valid,
    reason,
    notTested: notTestedIn(plan, history, results, limits),
    seed,
    system,
    workload,
    driver,
    bugs,
    startedAt,
    durationMs: durationMs(history),
    checkers: results,
    ops: countOutcomes(history),
    nemesis: countFaults(history),
    messages: finished?.messages ?? null,
    incidents: notesOf(notes, "incident").map(({ node, kind, message }) => ({
      node,
      kind,
      message,
    })),
    problems: notesOf(notes, "problem").map(({ message }) => message),
    interrupted: notesOf(notes, "interrupted").length > 0 || finished === undefined,
    ...(finished?.ioSites && { ioSites: finished.ioSites }),
    ...(seen && { assertions: { held: seen.held, neverHeld: seen.neverHeld } }),
    hash: finished?.hash ?? null,
    reproduce,
  };
}

function notesOf<K extends HarnessNote["note"]>(notes: readonly HarnessNote[], kind: K) {
  return notes.filter((note): note is Extract<HarnessNote, { note: K }> => note.note === kind);
}

function durationMs(history: History): number {
  if (history.lineCount === 0) return 0;
  return Math.round((history.endNs - history.opAt(0).time) / NS_PER_MS);
}

/** These check the run itself or only take measurements, so a valid verdict's reason does not name them. */
const ROUTINE_CHECKERS: readonly string[] = [
  "stats",
  "completion",
  "exceptions",
  "availability",
  "nemesis",
  "blocking",
  "partition-sides",
  "nodes",
  "staleness",
];

/** The reason given by the first checker whose result equals the overall verdict. */
function reasonOf(
  valid: Validity,
  results: Readonly<Record<string, CheckerResult>>,
  history: History,
): string {
  if (valid === true) {
    const checkerNames = Object.keys(results)
      .filter((name) => !ROUTINE_CHECKERS.includes(name))
      .map((name) => (name === "ladder" ? "consistency models" : name))
      .join(", ");
    return `No violation found in ${plural(history.columns.count, "operation")}${checkerNames === "" ? "" : ` (${checkerNames})`}.`;
  }
  const { availability, nodes } = results;
  // A node that exited or a system that did not recover may have caused the other unknown results, so they come first.
  const causes = { ...(nodes && { nodes }), ...(availability && { availability }) };
  const ordered = valid === "unknown" ? { ...causes, ...results } : results;
  for (const [name, result] of Object.entries(ordered))
    if (result.valid === valid)
      return result.reason ?? `The ${name} checker returned ${JSON.stringify(valid)}`;
  return "No checker gave a reason.";
}
