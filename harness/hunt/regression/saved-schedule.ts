import { UsageError } from "../../core/errors.ts";
import type { ScheduledFault, ScheduledOperation } from "../../core/faults/schedule.ts";
import { type Plan, planSchema } from "../../core/plans/plan.ts";
import { groupName, isListedAs } from "../../core/verdicts/failure-groups.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import type { Given } from "../../options/parse-options.ts";
import { normalizePlan } from "../../run/normalize-schedule.ts";
import { planOf } from "../../run/plan/plan.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { simCapabilities } from "../../simulator/simulator.ts";
import { replayable } from "../replay/replayable.ts";
import type { Subject } from "../subject.ts";
import { type ScheduledPlan, SETTLE_MS, timesOf } from "./nearby.ts";

/** A failing run as a regression test states it. */
export interface SavedSchedule {
  /** The options that choose the workload, the settings and the planted bugs. */
  readonly named: Given;
  readonly violation?: string | undefined;
  readonly operations: readonly ScheduledOperation[];
  readonly faults: readonly ScheduledFault[];
  /** The fields in which the plan differs from that of a default run. */
  readonly plan: Given;
}

/**
 * Builds the plan of a regression test. It ends as a generated run does, with a wait for recovery and the workload's
 * final operations, because a fixed program may need more time than the failing one took.
 * @throws UsageError for an invalid field, or if a server's engine is not installed.
 */
export function planOfSaved(saved: SavedSchedule, subject: Subject): ScheduledPlan {
  const { faults, named, operations } = saved;
  const { system } = subject;
  const settleMs = SETTLE_MS + (system.failoverMs ?? 0) + (system.rejoinMs ?? 0);
  // The requests that probe for recovery could overwrite the evidence of lost data.
  const end = /^(availability|nodes|logs)\b/.test(saved.violation ?? "nodes") || "unprobed";
  const given = {
    ...usualPlan(named, subject),
    concurrency: Math.max(1, ...operations.map(({ thread }) => thread + 1 || 1)),
    timeLimitMs: Math.ceil(timesOf(saved).at(-1) || 0) + settleMs,
    recoveryMs: 0,
    isOneOfMany: true,
    scenes: false,
    // A failure that is known to a hunt must still fail its test.
    knownFailures: [],
    ...saved.plan,
    schedule: { operations, faults, generatesEnd: !saved.plan.livenessMs && end },
  };
  return checkedPlan(given, subject) as ScheduledPlan;
}

/** The same for stepped programs, whose tests state a whole plan. */
export function planOfStepped(
  saved: Pick<SavedSchedule, "named" | "plan">,
  subject: Subject,
): Plan {
  return checkedPlan(
    { ...usualPlan(saved.named, subject), knownFailures: [], ...saved.plan },
    subject,
  );
}

function usualPlan(named: Given, { system, workload }: Subject): Plan {
  const flags = runFlagsOf({ ...named, system: system.name, on: "sim", faults: "none" }, system);
  return planOf(flags, 1, new Date(), simCapabilities(system), system, workload);
}

function checkedPlan(given: Given, { system }: Subject): Plan {
  const { data: plan, error } = planSchema.unwrap().strict().safeParse(given);
  if (plan === undefined) {
    const problems = error.issues.map(
      ({ message, path }) => `${path.join(".") || "plan"}: ${message}`,
    );
    throw new UsageError(`The schedule is invalid. ${problems.join("; ")}`, {
      hint: "Correct the test, or write it again with faultline replay --save-test.",
    });
  }
  const recording = { plan: normalizePlan(plan), history: null };
  return replayable(recording, "sim", simCapabilities(system), system).plan;
}

/** @param violation as in `knownFailures`. Default: any. */
export function hasViolation({ checkers }: VerdictDocument, violation?: string): boolean {
  return Object.entries(checkers).some(([checker, { findings = [], valid }]) => {
    const names = (findings.length > 0 ? findings : [undefined]).map((it) =>
      groupName(checker, it),
    );
    return valid === false && names.some((name) => isListedAs(violation ?? "*", name));
  });
}

/** Like {@link hasViolation}, but also for the failures that make a run of real programs UNKNOWN. */
export function hasFailure(verdict: VerdictDocument, failure?: string): boolean {
  const names = (verdict.doubts ?? []).flatMap(({ name }) => name ?? []);
  return hasViolation(verdict, failure) || names.some((name) => isListedAs(failure ?? "*", name));
}
