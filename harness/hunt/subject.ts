import type { Workload } from "../../workloads/registry.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Fault } from "../nemesis/fault.ts";
import { type Case, caseOf, recordedSystem } from "../run/case.ts";
import type { RunFlags } from "../run/plan/run-request.ts";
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

/** The workloads that the system lists, which may be none. Null if the options leave a hunt no choice. */
export function listedWorkloads(
  run: RunFlags,
  { system, workload }: Subject,
  settings: Plan["settings"],
): readonly string[] | null {
  // Models and audits fit only some workloads.
  if (run.workload !== undefined || workload || run.consistencyModels || run.audit) return null;
  return system.workloadsFor?.(settings) ?? ((!system.guessesWorkloads && system.workloads) || []);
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
