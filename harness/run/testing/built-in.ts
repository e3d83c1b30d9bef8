// Plans and simulates the built-in system that flags or a plan name, as the commands do.

import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import type { Capabilities } from "../../cluster/cluster.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { type SimulatedRun, type SimulateOptions, simulate } from "../../hunt/simulate.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import { type Case, caseOf, recordedSystem } from "../case.ts";
import { planOf } from "../plan/plan.ts";
import type { RunFlags } from "../plan/run-request.ts";

export function builtInPlan(flags: RunFlags, seed: number, at: Date, able: Capabilities): Plan {
  return planOf(flags, seed, at, able, builtInOrGiven(flags, SYSTEMS));
}

export function builtInCase(plan: Plan): Case {
  return caseOf(plan, recordedSystem(plan, SYSTEMS));
}

export function simulateBuiltIn(
  plan: Plan,
  options: Partial<SimulateOptions> = {},
): Promise<SimulatedRun> {
  return simulate(plan, { subject: { system: recordedSystem(plan, SYSTEMS) }, ...options });
}
