import { existsSync } from "node:fs";
import { WORKLOADS, type Workload } from "../../workloads/registry.ts";
import { currentWorkload } from "../compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import { findNamed } from "../core/find-named.ts";
import type { ClientGroup } from "../core/plans/client-groups.ts";
import type { Plan } from "../core/plans/plan.ts";
import { deriveSeed } from "../core/random.ts";
import type { ListedFault } from "../nemesis/aim/fault-list.ts";
import type { Fault } from "../nemesis/fault.ts";
import { CONFIG_FILE, loadConfig } from "../system/load-config.ts";
import type { Registry } from "../system/registry.ts";
import type { System } from "../system/system.ts";
import { systemGivenBy, unknownSystem } from "../system/user-systems.ts";

/** The environment variable that sets the seed of runs started from tests. */
export const SEED_VARIABLE = "FAULTLINE_SEED";

/** A plan with its system and workload resolved, so that code that runs or checks it needs no lookups. */
export interface Case {
  readonly plan: Plan;
  readonly system: System;
  readonly workload: Workload;
  /** User-defined faults, which exist only in this process and not in the plan. Default: none. */
  readonly definedFaults?: readonly Fault<string>[];
  /** Whether the requests that never succeeded again also fail in a run without faults. Default: false. */
  readonly failsWithoutFaults?: boolean;
}

/**
 * @param workload Default: the workload that the plan names, either built in or defined by the system.
 * @throws UsageError for an unknown workload.
 */
export function caseOf(plan: Plan, system: System, workload: Workload | null = null): Case {
  const own = system.ownWorkloads?.find(({ name }) => name === plan.workload);
  return { plan, system, workload: currentWorkload(workload ?? own ?? recordedWorkload(plan)) };
}

/**
 * Like {@link caseOf}, but finds a user's workload in the configuration of the working directory. A run folder can come
 * from anywhere, so the file that its plan names is never loaded.
 */
export async function recordedCase(plan: Plan, registry: Registry): Promise<Case> {
  const recorded = recordedSystem(plan, registry);
  if (hasBuiltInWorkload(plan) || plan.service === undefined || !existsSync(CONFIG_FILE))
    return caseOf(plan, recorded);
  return caseOf(plan, (await loadConfig(CONFIG_FILE)).systems[plan.system] ?? recorded);
}

function hasBuiltInWorkload({ hasOwnWorkload, workload }: Plan): boolean {
  return !hasOwnWorkload && WORKLOADS.some(({ name }) => name === workload);
}

function recordedWorkload(plan: Plan): Workload {
  const { reproduce, service, workload } = plan;
  if (service && !hasBuiltInWorkload(plan))
    throw new UsageError(
      `The workload '${workload}' is defined in ${service.config}, so its checkers are not available here`,
      {
        hint: `Run faultline check in the folder whose ${CONFIG_FILE} defines it. To repeat the run: ${reproduce}`,
      },
    );
  const isInTest = reproduce.startsWith(`${SEED_VARIABLE}=`);
  if (!isInTest || hasBuiltInWorkload(plan)) return findNamed("workload", workload, WORKLOADS);
  throw new UsageError(
    `The workload '${workload}' is defined in a test, so its checkers are not available here`,
    {
      hint: `Call check(folder, { workload }) in that test, or run a single checker: faultline check FOLDER --checker linearizable. To repeat the run: ${reproduce}`,
    },
  );
}

/** The aimed entries of the fault list, including those of custom faults. */
export function aimsOf({ definedFaults = [], plan }: Case): readonly ListedFault[] {
  const custom = definedFaults.flatMap(({ aims = [], name }) =>
    aims.map((aim) => ({ ...aim, fault: name })),
  );
  return [...(plan.aimedFaults ?? []), ...custom];
}

/** The built-in system or `--bin` program that a plan names. A recorded run can be checked without its configuration. */
export function recordedSystem({ binary, service, system }: Plan, registry: Registry): System {
  if (binary !== null) return systemGivenBy(binary);
  const known = service === undefined && registry.find(({ name }) => name === system);
  return known || unknownSystem(system);
}

/** The case that a group of clients would be by itself. */
export function caseOfGroup({ plan, system }: Case, group: ClientGroup): Case {
  const { consistencyModels: _, groups: _groups, ...shared } = plan;
  const { firstKey, fromMs: _from, isAudited: _isAudited, models, untilMs: _until, ...own } = group;
  const seed = deriveSeed(plan.seed, "group", firstKey);
  return caseOf({ ...shared, ...own, ...(models && { consistencyModels: models }), seed }, system);
}

/** The workloads of all groups, or the only workload. */
export function workloadsIn(testCase: Case): readonly Workload[] {
  const { groups } = testCase.plan;
  return groups?.map((it) => caseOfGroup(testCase, it).workload) ?? [testCase.workload];
}
