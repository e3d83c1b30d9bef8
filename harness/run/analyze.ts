import { type CheckedRun, unknownVerdict, verdictOf } from "../checkers/check-run.ts";
import { maintenanceNames, requestedOperations } from "../core/faults/administration.ts";
import type { History } from "../core/history/history.ts";
import { mayHaveGaps, type Plan } from "../core/plans/plan.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { engineLimits } from "../simulator/engines.ts";
import { traitsOf } from "../system/node-traits.ts";
import { aimsOf, type Case, caseOfGroup } from "./case.ts";
import { claimedBy } from "./claims.ts";
import { leadershipOf } from "./leadership.ts";
import { matchingResponsesNeeded } from "./matching-responses.ts";

/** Runs all checkers of the case on a history. */
export async function analyze(history: History, testCase: Case): Promise<VerdictDocument> {
  return verdictOf(history, checkedRunOf(testCase));
}

/** The verdict of a history that has not been checked. */
export function uncheckedVerdict(history: History, plan: Plan, reason: string): VerdictDocument {
  return unknownVerdict(history, { plan, limits: engineLimits(plan) }, reason);
}

export function checkedRunOf(testCase: Case): CheckedRun {
  const { failsWithoutFaults = false, plan, system, workload } = testCase;
  const claimed = claimedBy(testCase);
  const audited = plan.groups?.find((it) => it.isAudited);
  return {
    plan,
    claimed: audited ? claimedBy(caseOfGroup(testCase, audited)) : claimed,
    groups: plan.groups?.map((group) => {
      const own = caseOfGroup(testCase, group);
      return { group, checkers: own.workload.checkers(claimedBy(own), plan.settings) };
    }),
    checkers: workload.checkers(claimed, plan.settings),
    remarks: plan.isOneOfMany ? [] : (workload.remarks?.(claimed) ?? []),
    traits: traitsOf(system),
    clientsAskAllNodes: matchingResponsesNeeded(testCase) !== null,
    runsPrograms: workload.template !== undefined,
    failsWithoutFaults,
    allowedOutageMs: Math.max(system.failoverMs ?? 0, system.recoveryTimeoutMs ?? 0),
    members: traitsOf(system).administration?.membersAtStart(plan.nodes, plan.settings),
    coverage: coverageOf(testCase),
    limits: engineLimits(plan),
  };
}

/** Options for the fault coverage checker. A run that ends with a liveness check leaves some faults unhealed. */
function coverageOf(testCase: Case): CheckedRun["coverage"] {
  const { definedFaults = [], plan, system } = testCase;
  // The hunts of earlier releases did not store which faults of their phases the user had named.
  const { phases, faults, livenessMs, optionalFaults = phases ? faults : [] } = plan;
  const isLenient = mayHaveGaps(plan);
  const named = faults.filter((fault) => !optionalFaults.includes(fault));
  // Phases and fixed schedules name their own operations.
  const triesAll = faults.includes("maintenance") && !phases && !plan.schedule && !isLenient;
  return {
    operations: {
      planned: triesAll ? maintenanceNames(traitsOf(system).administration, plan) : [],
      named: triesAll ? requestedOperations(plan).flatMap((it) => it ?? []) : [],
    },
    requested: isLenient ? [] : [...named, ...definedFaults.map(({ name }) => name)],
    optional: isLenient ? [] : faults.filter((fault) => optionalFaults.includes(fault)),
    // A fixed schedule has the times at which the triggers once fired.
    triggered: plan.schedule === null ? aimsOf(testCase) : [],
    mayStay: livenessMs > 0,
    mayBeSilent: traitsOf(system).binary !== null,
    listsGaps: !isLenient,
    leadership: leadershipOf(testCase),
  };
}
