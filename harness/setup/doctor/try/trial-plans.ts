import { WORKLOADS } from "../../../../workloads/registry.ts";
import type { Capabilities } from "../../../cluster/cluster.ts";
import { type ClientGroup, KEYS_PER_GROUP, withGroups } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { caseOf } from "../../../run/case.ts";
import { planOf } from "../../../run/plan/plan.ts";
import type { RunFlags } from "../../../run/plan/run-request.ts";
import { traitsOf } from "../../../system/node-traits.ts";
import type { System } from "../../../system/system.ts";

/** One plan for the workloads that can share a cluster, and one for each of the others. */
export function trialPlans(
  flags: RunFlags,
  system: System,
  capabilities: Capabilities,
): readonly Plan[] {
  const { clientMethods = [] } = traitsOf(system);
  const names = workloadsToTry(system, flags.settings);
  const canAudit =
    clientMethods.includes("readReplica") && system.canAudit?.(flags.settings) !== false;
  const audited =
    canAudit && (clientMethods.includes("write") ? "write-once" : names.find((it) => it === "set"));
  const plans = [...new Set(audited ? [...names, audited] : names)].map((workload, at) =>
    planOf(
      { ...flags, workload, audit: workload === audited },
      at + 1,
      new Date(),
      capabilities,
      system,
    ),
  );
  const keysOf = (plan: Plan) => !plan.hasOwnWorkload && caseOf(plan, system).workload.keys;
  // Two workloads whose keys cannot be shifted could collide.
  const unshifted = plans.find((it) => keysOf(it) === "own");
  const sharing = plans.filter((it) => it === unshifted || keysOf(it) === "any");
  const [first] = sharing;
  if (first === undefined) return plans;
  const audit = sharing.find((it) => it.audit)?.audit;
  const groups = sharing.map((it, at) =>
    groupOf(it, keysOf(it) === "any" ? (at + 1) * KEYS_PER_GROUP : 0),
  );
  const shared = withGroups(
    { ...first, isOneOfMany: true, ...(audit && { audit: { ...audit, restarts: false } }) },
    groups,
  );
  return [shared, ...plans.filter((it) => !sharing.includes(it))];
}

/** If the definition lists none: enough of the suitable workloads to call each method. */
function workloadsToTry(system: System, settings: Plan["settings"]): readonly string[] {
  const names = system.workloadsFor?.(settings) ?? system.workloads ?? [];
  if (!system.guessesWorkloads) return names;
  // The methods of an `open` function are a guess, which is best for the first workload.
  if (typeof traitsOf(system).server?.client === "object") return names.slice(0, 1);
  const called = new Set(["readReplica"]);
  return names.filter((name) => {
    const before = called.size;
    for (const method of WORKLOADS.find((it) => it.name === name)?.requests ?? [])
      called.add(method);
    return called.size > before;
  });
}

function groupOf(plan: Plan, firstKey: number): ClientGroup {
  const {
    audit,
    concurrency,
    consistencyModels: models,
    keyCount,
    rate,
    timeLimitMs,
    workload,
  } = plan;
  return {
    workload,
    concurrency,
    keyCount,
    rate,
    firstKey,
    fromMs: 0,
    untilMs: timeLimitMs,
    ...(models && { models }),
    ...(audit && { isAudited: true }),
  };
}
