// The entry for checking a run: the workload's checkers and the health checkers give one verdict.
// To check a history without a run, see check-history.ts. To look up checkers and models, see catalog.ts.

import type { History } from "../core/history/history.ts";
import { type HarnessNote, harnessNotes } from "../core/history/notes.ts";
import { NS_PER_MS } from "../core/ids.ts";
import { historyOfGroups } from "../core/plans/client-groups.ts";
import { CHECKER_MEMORY_MB } from "../core/plans/limits.ts";
import { plural } from "../core/values/plural.ts";
import { broadEntries, groupName } from "../core/verdicts/failure-groups.ts";
import { failuresIn } from "../core/verdicts/named-failure.ts";
import { unknownCauseOf } from "../core/verdicts/unknown-cause.ts";
import type { CheckerResult, Validity } from "../core/verdicts/verdict.ts";
import { doubtsOf } from "../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { composeCheckers, overall } from "./compose.ts";
import { hasLogResults, logs } from "./health/logs.ts";
import { countFaults } from "./health/nemesis-coverage.ts";
import { countOutcomes } from "./health/stats.ts";
import { amended } from "./run/amendments.ts";
import { notTestedIn } from "./run/not-tested.ts";
import { type CheckedRun, checkersOf } from "./run/run-checkers.ts";

export { tookEffect } from "./health/fault-gaps.ts";
export type { Leadership } from "./health/missing-failover.ts";
export { faultSubject } from "./health/nemesis-coverage.ts";
export { faultsTooEarly } from "./health/working-system.ts";
export { programs, programsCompleted } from "./programs.ts";
export { modelOutcomesOf } from "./run/model-outcomes.ts";
export { type Symptom, symptomsIn } from "./symptoms/symptoms.ts";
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
  const { allowUndecided, checkerTimeoutMs: timeoutMs } = plan;
  const budget = { timeoutMs, memoryMb: CHECKER_MEMORY_MB, allowUndecided };
  const found = await composeCheckers(checkers, history, budget);
  const { known, results } = await amended(found, { history, run, checkers, budget });
  const valid = overall(results);
  const document = documentOf(history, run, {
    valid,
    reason: reasonOf(valid, results, history),
    results,
  });
  const verdict = {
    ...document,
    ...(valid === "unknown" && { unknownBecause: unknownCauseOf(document.doubts ?? []) }),
  };
  const stopped = valid === true ? problemThatStopped(history) : undefined;
  if (stopped !== undefined) {
    const reason = `The run was stopped early: ${stopped}`;
    const knownFailures = known.length > 0 && { knownFailures: known };
    return {
      ...verdict,
      ...knownFailures,
      valid: "unknown",
      unknownBecause: "weak-test",
      reason,
      doubts: [{ reason }],
    };
  }
  if (known.length === 0) return verdict;
  const rest = valid === true ? "No other violation was found." : verdict.reason;
  const isFirst = valid === false || results.faultline !== undefined;
  const reason = isFirst ? rest : `A known failure occurred (${known.join("; ")}). ${rest}`;
  const warnings = broadEntries(plan.knownFailures ?? [], known);
  return { ...verdict, reason: [reason, ...warnings].join(" "), knownFailures: known };
}

/** Runs only the checkers of the groups' workloads, so the run need not be over. */
export async function hasViolatedGroup(
  history: History,
  { groups = [], plan }: CheckedRun,
  timeoutMs: number,
): Promise<boolean> {
  for (const { checkers, group } of groups) {
    const own = historyOfGroups(history, plan, (it) => it === group);
    const results = await composeCheckers(checkers, own, {
      timeoutMs,
      memoryMb: CHECKER_MEMORY_MB,
    });
    if (overall(results) === false) return true;
  }
  return false;
}

/** A broken client interrupts its run, whose first few operations may well be valid. */
function problemThatStopped(history: History): string | undefined {
  const notes = harnessNotes(history);
  const previous = notes[notes.findIndex(({ note }) => note === "interrupted") - 1];
  return previous?.note === "problem" ? previous.message : undefined;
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
  const violations = Object.entries(results).flatMap(([checker, result]) =>
    result.valid === false ? failuresIn(result).map((it) => groupName(checker, it)) : [],
  );
  return {
    schema: 1,
    valid,
    reason,
    violations: [...new Set(violations)],
    doubts: Object.values(causesFirst(results)).flatMap(doubtsOf),
    gaps: Object.values(results).flatMap((it) => it.gaps ?? []),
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
  const deciding = Object.entries(valid === false ? results : causesFirst(results)).filter(
    ([, result]) => result.valid === valid,
  );
  const [name, result] = deciding[0] ?? [];
  const reason = result?.reason ?? `The ${name} checker returned ${JSON.stringify(valid)}`;
  const own = valid === false && results.faultline?.reason;
  return own ? `${own} That does not explain this violation: ${reason}` : reason;
}

/** Faultline's own failure, a node that exited, a fault that was never healed or a system that did not recover may have caused the other unknown results. */
function causesFirst(results: CombinedResult["results"]): CombinedResult["results"] {
  const { availability, faultline, nemesis, nodes } = results;
  return {
    ...(faultline && { faultline }),
    ...(nodes && { nodes }),
    ...(availability && doubtsOf(availability).length > 0 && { availability }),
    ...(nemesis?.doubts?.length && { nemesis }),
    ...results,
  };
}
