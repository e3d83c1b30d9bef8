import type { Workload } from "../../workloads/registry.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Fault } from "../nemesis/fault.ts";
import { type Case, caseOf, recordedSystem } from "../run/case.ts";
import { findSystem } from "../system/find-system.ts";
import { isOnlyHere, type Registry } from "../system/registry.ts";
import type { System } from "../system/system.ts";

/** The definitions that a plan only names. A missing workload is looked up by its name. */
export interface Subject {
  readonly system: System;
  readonly workload?: Workload | null | undefined;
  readonly definedFaults?: readonly Fault<string>[] | undefined;
}

export function caseFor(plan: Plan, { definedFaults = [], system, workload }: Subject): Case {
  return { ...caseOf(plan, system, workload), definedFaults };
}

/** Loads the configuration that the plan names, if any. @throws UsageError if it lacks the system. */
export async function subjectOf(plan: Plan, registry: Registry): Promise<Subject> {
  const { service, system } = plan;
  if (service === undefined) return { system: recordedSystem(plan, registry) };
  return { system: await findSystem({ config: service.config, system }, registry) };
}

/** Whether some definition is a value in this process, which another process cannot load. */
export function isInThisProcess({ definedFaults = [], system, workload }: Subject): boolean {
  return Boolean(workload) || definedFaults.length > 0 || isOnlyHere(system);
}
