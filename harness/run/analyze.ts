import { composeCheckers, overall } from "../checkers/compose.ts";
import { withAgeOfLoss } from "../checkers/explain/age-of-loss.ts";
import { explainViolation } from "../checkers/explain/explain.ts";
import { withServerDataLoss } from "../checkers/explain/server-data-loss.ts";
import { availability } from "../checkers/health/availability.ts";
import { blocking } from "../checkers/health/blocking.ts";
import { exceptions } from "../checkers/health/exceptions.ts";
import { invariants } from "../checkers/health/invariants.ts";
import { hasLogResults, logs } from "../checkers/health/logs.ts";
import {
  type CoverageOptions,
  countFaults,
  nemesisCoverage,
} from "../checkers/health/nemesis-coverage.ts";
import { nodeIncidents } from "../checkers/health/node-incidents.ts";
import { partitionSides } from "../checkers/health/partition-sides.ts";
import { recovery } from "../checkers/health/recovery.ts";
import { servedShare } from "../checkers/health/served-share.ts";
import { countOutcomes, stats } from "../checkers/health/stats.ts";
import { thresholds } from "../checkers/health/thresholds.ts";
import type { History } from "../core/history/history.ts";
import { type HarnessNote, harnessNotes } from "../core/history/notes.ts";
import { NS_PER_MS } from "../core/ids.ts";
import { CHECKER_MEMORY_MB } from "../core/plans/limits.ts";
import type { Plan } from "../core/plans/plan.ts";
import { plural } from "../core/values/plural.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import type { CheckerResult, Validity } from "../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { traitsOf } from "../system/node-traits.ts";
import { aimsOf, type Case } from "./case.ts";
import { claimedBy } from "./claims.ts";
import { withoutKnownFailures } from "./known-failures.ts";
import { leadershipOf } from "./leadership.ts";
import { matchingResponsesNeeded } from "./matching-responses.ts";
import { notTestedIn } from "./not-tested.ts";

/** Runs all checkers of the case on a history. The verdict depends only on these two arguments. */
export async function analyze(history: History, testCase: Case): Promise<VerdictDocument> {
  const { plan } = testCase;
  // Only a failed `always` shows that a Node.js program has invariants.
  const hasFailedAssertion =
    traitsOf(testCase.system).isOpaque && notesOf(harnessNotes(history), "invariant").length > 0;
  const checkers = [
    ...checkersOf(testCase, hasFailedAssertion),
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
    const grouped = traitsOf(testCase.system).isOpaque ? withAgeOfLoss(blamed, history) : blamed;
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
  const verdict = documentOf(history, plan, {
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
export function uncheckedVerdict(history: History, plan: Plan, reason: string): VerdictDocument {
  return documentOf(history, plan, { valid: "unknown", reason, results: {} });
}

interface CombinedResult {
  readonly valid: Validity;
  readonly reason: string;
  readonly results: Readonly<Record<string, CheckerResult>>;
}

function documentOf(
  history: History,
  plan: Plan,
  { valid, reason, results }: CombinedResult,
): VerdictDocument {
  const notes = harnessNotes(history);
  const { seed, system, workload, driver, bugs, startedAt, reproduce } = plan;
  return {
    schema: 1,
    valid,
    reason,
    notTested: notTestedIn(plan, history, results),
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
    messages: notesOf(notes, "finished").at(-1)?.messages ?? null,
    incidents: notesOf(notes, "incident").map(({ node, kind, message }) => ({
      node,
      kind,
      message,
    })),
    problems: notesOf(notes, "problem").map(({ message }) => message),
    interrupted:
      notesOf(notes, "interrupted").length > 0 || notesOf(notes, "finished").length === 0,
    hash: notesOf(notes, "finished").at(-1)?.hash ?? null,
    reproduce,
  };
}

/** Stands in for the checkers of a workload that has none, because health checks alone cannot make a history valid. */
const NO_CHECKER: Checker = {
  name: "workload",
  check: async () => ({
    valid: "unknown",
    reason:
      "The workload has no checker, so the history was not checked. Give it `checkers` or a `finalCheck`.",
  }),
};

/** All checkers that apply to a run. */
export function checkersOf(testCase: Case, hasFailedAssertion = false): readonly Checker[] {
  const { failsWithoutFaults = false, plan, workload } = testCase;
  const { isOneOfMany = false } = plan;
  const checkers = workload.checkers(claimedBy(testCase), plan.settings);
  // The workload may bring a recovery checker with other options.
  const addsRecovery = plan.overload && checkers.every(({ name }) => name !== "recovery");
  const own = [
    ...(addsRecovery ? [recovery()] : []),
    ...(plan.thresholds === undefined ? [] : [thresholds(plan.thresholds)]),
    ...(plan.availability === undefined ? [] : [servedShare(plan.availability)]),
    ...checkers,
  ];
  return [
    ...(own.length === 0 ? [NO_CHECKER] : own),
    ...(isOneOfMany ? [] : (workload.remarks?.(claimedBy(testCase)) ?? [])),
    ...(hasFailedAssertion || checksInvariants(testCase) ? [invariants()] : []),
    stats({ mayBeFruitless: isOneOfMany }),
    exceptions(),
    availability({
      failsWithoutFaults,
      byType: !isOneOfMany,
      hasOwnClient: plan.service !== undefined,
      nodes: plan.nodes,
      roles: plan.roles,
    }),
    nemesisCoverage(coverageOf(testCase)),
    ...(measuresBlocking(testCase) ? [blocking()] : []),
    ...(isOneOfMany || matchingResponsesNeeded(testCase) !== null
      ? []
      : [partitionSides({ nodes: plan.nodes, roundTripMs: roundTripMsOf(plan) })]),
    nodeIncidents({
      isProof: plan.driver === "sim",
      asserts: traitsOf(testCase.system).asserts,
    }),
  ];
}

/** Whether the nodes report which operations wait for other nodes. Not measured for the runs of a hunt. */
function measuresBlocking({ plan, system }: Case): boolean {
  return !plan.isOneOfMany && traitsOf(system).notesBlocking;
}

/** Whether invariants on the nodes' internal state were checked during the run. */
function checksInvariants({ plan, system }: Case): boolean {
  const { driver, ignoresInvariants = false } = plan;
  return !ignoresInvariants && driver === "sim" && traitsOf(system).hasInvariants;
}

/** Options for the fault coverage checker. A run that ends with a liveness check leaves some faults unhealed. */
function coverageOf(testCase: Case): CoverageOptions {
  const { definedFaults = [], plan, system } = testCase;
  const { faults, isOneOfMany = false, livenessMs, optionalFaults = [] } = plan;
  const named = faults.filter((fault) => !optionalFaults.includes(fault));
  return {
    requested: isOneOfMany ? [] : [...named, ...definedFaults.map(({ name }) => name)],
    optional: isOneOfMany ? [] : faults.filter((fault) => optionalFaults.includes(fault)),
    // A fixed schedule has the times at which the triggers once fired.
    triggered: plan.schedule === null ? aimsOf(testCase) : [],
    mayStay: livenessMs > 0,
    mayBeSilent: traitsOf(system).binary !== null,
    listsGaps: !isOneOfMany,
    leadership: leadershipOf(testCase),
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

/** The round-trip time between nodes, or null if the run adds no latency. */
function roundTripMsOf({ latency }: Plan): number | null {
  return latency.kind === "none" ? null : 2 * latency.meanMs;
}
