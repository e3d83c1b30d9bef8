import type { Capabilities } from "../../cluster/cluster.ts";
import { type Plan, SIMULATED_GRACE_PERIOD } from "../../core/plans/plan.ts";
import { plannedStartTime } from "../../core/plans/start-time.ts";
import { expectedVersions, planVersionsOf, withVersions } from "../../drivers/planning.ts";
import { plannedEngines } from "../../simulator/engines.ts";
import type { System } from "../../system/system.ts";
import { changesOf } from "../regression/similar-runs.ts";
import type { Recording } from "./recording.ts";
import { scheduleOf } from "./schedule-of.ts";

export interface Replayable {
  readonly plan: Plan;
  /** Notes for the user on how the replay differs from the recorded run, apart from skipped faults. */
  readonly remarks: readonly string[];
}

/**
 * Builds the plan that repeats a run on `driver`, with the recorded times of its operations and faults if they are
 * known. To repeat a simulated run in the simulator, the plan alone is enough.
 * @param system needed in the simulator, if it has servers.
 * @throws UsageError if a server's recorded engine is not installed.
 */
export function replayable(
  { plan: recorded, history }: Pick<Recording, "history" | "plan">,
  driver: Plan["driver"],
  capabilities: Capabilities,
  system?: System,
): Replayable {
  const { engines = {}, failureRate, stepper, ...others } = recorded;
  const isExact = driver === "sim" && recorded.driver === "sim";
  const hasServers = driver === "sim" && system !== undefined;
  const here = hasServers
    ? plannedEngines(system, recorded.settings, isExact ? engines : null)
    : {};
  const { policy, sites } = stepper ?? {};
  const now =
    here.stepper && policy
      ? { ...here, stepper: { ...here.stepper, policy, ...(sites && { sites }) } }
      : here;
  // On a real driver, the run stores its versions when the nodes are ready.
  const versions =
    system && now.engines && expectedVersions(system, recorded.settings, driver, now.engines);
  const plan = versions
    ? withVersions({ ...others, ...now }, planVersionsOf(system, versions))
    : { ...others, ...now };
  // The faults that the recorded run skipped say nothing about its replay.
  if (isExact)
    return {
      plan: { ...plan, ...(failureRate && { failureRate }), leftOutFaults: [] },
      remarks: [...versionChanges(recorded, plan), ...stepperChanges(recorded, plan)],
    };
  // Episodes aim at roles and follow the system's pace, so they repeat a failure more often than recorded nodes and times.
  const isPossible = driver !== "sim" && plan.faults.every((it) => capabilities[it] === null);
  if (plan.phases && plan.schedule === null && isPossible) {
    const remark =
      "Repeating the hunt's workloads and episodes of faults. The timing differs, so the verdict may differ too.";
    return { plan: { ...plan, driver, leftOutFaults: [] }, remarks: [remark] };
  }
  const remarks: string[] = [];
  if (plan.schedule === null && history === null)
    remarks.push(
      "The plan has no history next to it, so faults and operations are generated again from the seed.",
    );
  const schedule = plan.schedule ?? (history === null ? null : scheduleOf(history, plan));
  const unable = plan.faults.flatMap((fault) => {
    const why = capabilities[fault];
    return why === null ? [] : [{ fault, why }];
  });
  const isAble = (fault: Plan["faults"][number]): boolean => capabilities[fault] === null;
  remarks.push(
    `Recorded on ${plan.driver}, replaying on ${driver}: the faults and operations are the same but the timing differs, so the verdict may differ too.`,
  );
  return {
    plan: {
      ...plan,
      driver,
      ...(driver === "sim" && SIMULATED_GRACE_PERIOD),
      ...(driver === "sim" && plannedStartTime(system?.startTime, new Date(recorded.startedAt))),
      livenessMs: driver === "sim" ? plan.livenessMs : 0,
      faults: plan.faults.filter(isAble),
      leftOutFaults: unable,
      schedule: schedule && {
        ...schedule,
        faults: schedule.faults.filter(({ fault }) => isAble(fault)),
      },
    },
    remarks,
  };
}

function versionChanges({ engines = {} }: Plan, now: Plan): readonly string[] {
  return Object.entries(engines).flatMap(([role, { name, version }]) => {
    const installed = now.engines?.[role]?.version ?? version;
    if (installed === version) return [];
    return `The plan ran ${role} on ${name} ${version}, which is not installed. This replay uses ${installed}, so it may differ.`;
  });
}

function stepperChanges({ stepper: before }: Plan, { stepper: now }: Plan): readonly string[] {
  if (!before || !now) return [];
  const changes = changesOf(before, now);
  const parts = (["kernel", "processor"] as const).filter((it) => before[it] !== now[it]);
  return [
    ...changes.map(
      (it) =>
        `${it} has changed since the run. The replay may take another course, so one pass does not prove a fix.`,
    ),
    ...parts.map(
      (it) =>
        `The run had the ${it} ${before[it]}, and this machine has ${now[it]}, so the replay may differ.`,
    ),
  ];
}
