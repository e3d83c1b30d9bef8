import { SERVICES } from "../../systems-under-test/registry.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Fault } from "../nemesis/fault.ts";
import { type Case, caseOf } from "../run/case.ts";
import { findSystem } from "../system/find-system.ts";
import type { System } from "../system/system.ts";
import { isOnlyHere } from "../system/user-systems.ts";

/** The definitions that a plan only names. Whatever is missing is looked up among the built-in ones. */
export interface Subject {
  readonly system?: System | undefined;
  readonly workload?: Workload | null | undefined;
  readonly definedFaults?: readonly Fault<string>[] | undefined;
}

export function caseFor(plan: Plan, { definedFaults = [], system, workload }: Subject = {}): Case {
  return { ...caseOf(plan, system, workload), definedFaults };
}

/** Loads the configuration that the plan names, if any. @throws UsageError if it lacks the system. */
export async function subjectOf({ service, system }: Plan): Promise<Subject> {
  if (service === undefined) return { system: SERVICES.find(({ name }) => name === system) };
  return { system: await findSystem({ args: [], config: service.config, system }) };
}

/** Whether some definition is a value in this process, which another process cannot load. */
export function isInThisProcess({ definedFaults = [], system, workload }: Subject = {}): boolean {
  return (
    Boolean(workload) || definedFaults.length > 0 || (system !== undefined && isOnlyHere(system))
  );
}
