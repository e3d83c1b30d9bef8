import type { WorkloadOptions } from "../../workloads/registry.ts";
import type { ClusterSetup } from "../cluster/driver.ts";
import { maintenanceNames, offeredOperations } from "../core/faults/administration.ts";
import { clockSpreadMs } from "../core/faults/fault-bands.ts";
import { isFaultRecord } from "../core/faults/faults.ts";
import type { Schedule } from "../core/faults/schedule.ts";
import { RECOVERY_WAIT_MS } from "../core/history/recovery-status.ts";
import { NS_PER_MS } from "../core/ids.ts";
import { hasRealPrograms, mayHaveGaps, type Plan } from "../core/plans/plan.ts";
import { deriveSeed } from "../core/random.ts";
import type { Clock } from "../core/time/clock.ts";
import type { Generator } from "../generator/generator.ts";
import { mapAfter, type Spell } from "../generator/index.ts";
import type { EpisodeOptions } from "../nemesis/episodes/interpreter.ts";
import { CrashTours } from "../nemesis/faults/crash-point/crash-tours.ts";
import {
  type Administered,
  createNemeses,
  createScheduledPackages,
  type FaultSetting,
} from "../nemesis/packages.ts";
import { Failovers } from "../nemesis/scheduler/failovers.ts";
import { RejoinGate } from "../nemesis/scheduler/rejoin.ts";
import { traitsOf } from "../system/node-traits.ts";
import type { Case } from "./case.ts";
import { clusterForFaults, type FaultEvents, usesRareLogs } from "./fault-events.ts";
import { normalizePlan } from "./normalize-schedule.ts";
import { READS_AFTER_HEAL } from "./plan/fault-timing.ts";
import { atRate } from "./request-rate.ts";
import { FINAL_TIMEOUT_MS } from "./runner/run-end.ts";
import type { RunOptions } from "./runner/run-options.ts";
import { notBefore } from "./runner/until.ts";
import { scheduledOperations } from "./scheduled-operations.ts";
import type { RecoveryGate } from "./stuck/recovery-gate.ts";
import { shapeOf } from "./system-shape.ts";
import { votersOf } from "./voters.ts";
import { wantsAllNodes } from "./wants-all-nodes.ts";

/**
 * Clients switch to reads after a fault heals, because new writes would overwrite lost or stale values. For power loss
 * they switch at injection, or else writes that wait for the restart would be executed first.
 */
const READ_AFTER_FAULTS: Omit<Spell, "successes"> = {
  begins: ({ thread, value }) =>
    typeof thread === "string" &&
    isFaultRecord(value) &&
    value.nodes.length > 0 &&
    (value.outcome === "healed" ||
      (value.outcome === "installed" && ["power-loss", "crash-point"].includes(value.fault))),
  durationMs: 1_000,
};

/** The client operations, faults and time limits of a run. */
export type RunActivity = Pick<
  RunOptions,
  | "generator"
  | "finalGenerator"
  | "finalTimeoutMs"
  | "nemeses"
  | "overload"
  | "scheduler"
  | "timeLimitMs"
  | "recoveryMs"
  | "recoveryWaitMs"
  | "extensionMs"
  | "longOutage"
  | "recovery"
>;

/** Follows the plan's fixed schedule if it has one. Otherwise generates operations and faults from the seed. */
export function activityOf(
  testCase: Case,
  { clock, cluster }: Pick<ClusterSetup, "clock" | "cluster">,
  options: WorkloadOptions,
  log: (message: string) => void,
  events: FaultEvents & Pick<EpisodeOptions, "isOverAfter"> & { readonly gate: RecoveryGate },
): RunActivity {
  const { plan, system } = testCase;
  const { template, ...workload } = testCase.workload;
  if (template) {
    // Programs run in place of clients, so only the faults are scheduled here.
    const idle = { ...testCase, workload, plan: { ...plan, rate: 0 } };
    const faults = activityOf(idle, { clock, cluster }, options, log, events);
    return { ...faults, generator: scheduledOperations([], plan.timeLimitMs) };
  }
  const { extendsForFailover: extendsRun = false, roles, unboundedDamage = false } = plan;
  const timeoutMs = plan.failoverTimeoutMs ?? 0;
  const setting = {
    clock,
    cluster: clusterForFaults(plan, cluster),
    roles,
    ...events,
    unboundedDamage,
    maxClockErrorMs: system.claimOf(plan.settings).maxClockErrorMs,
    administered: administeredBy(testCase, clock),
    seed: deriveSeed(plan.seed, "nemesis"),
    crashTours: plan.phases ? new CrashTours(0, true) : new CrashTours(plan.crashTourMs),
    failovers:
      system.hasLeaders === false
        ? null
        : new Failovers({
            clock,
            cluster: events.leaders?.cluster ?? cluster,
            extendsRun,
            log,
            roles,
            timeoutMs,
            ...events,
            expectedMs: system.failoverMs,
          }),
  };
  const { schedule } = normalizePlan(plan);
  const activity =
    schedule === null || schedule.generatesOperations
      ? generated(testCase, setting, options, schedule)
      : scheduled(testCase, schedule, setting, options);
  // A fixed schedule has its own requests after the last heal, unless it says otherwise.
  const hasOwnEnd = schedule !== null && !schedule.generatesOperations && !schedule.generatesEnd;
  const recovery = !hasRealPrograms(plan) && !hasOwnEnd ? recoveryOf(testCase, options) : undefined;
  return { ...activity, overload: plan.overload, recovery };
}

/** Keeps the values of probes apart from those of the liveness check. Values derived from it should still fit in 32 bits. */
const FIRST_PROBE = 100_000;

function recoveryOf(
  { plan, system, workload }: Case,
  options: WorkloadOptions,
): RunActivity["recovery"] {
  if (system.needsOperator || plan.rate === 0) return undefined;
  const required = workload.requiredOperations;
  return {
    timeoutMs: plan.recoveryTimeoutMs ?? system.recoveryTimeoutMs,
    extraMs: clockSpreadMs,
    beyondClaim: plan.faultsBeyondClaim ?? [],
    toleratedOutageMs: system.toleratedOutageMs,
    isAlwaysProbed: plan.schedule?.generatesEnd === true,
    isProbedIfIdle: plan.gracePeriodMs !== undefined,
    isPerNode: traitsOf(system).isOpaque && !plan.faults.includes("membership"),
    // Without a recovery period, the last operations say nothing about a healed system.
    probe:
      plan.recoveryMs === 0
        ? null
        : (n) => required?.call(workload, n, options, FIRST_PROBE + n) ?? [],
  };
}

function finalOperations(
  { plan, system, workload }: Case,
  options: WorkloadOptions,
): Pick<RunActivity, "finalGenerator" | "finalTimeoutMs"> {
  return {
    finalGenerator: plan.rate === 0 ? null : (history) => workload.finalGenerator(options, history),
    // The last fault may have hit the leader, so allow time for a failover.
    finalTimeoutMs: (workload.finalTimeoutMs ?? FINAL_TIMEOUT_MS) + (system.failoverMs ?? 0),
  };
}

/** Each group has a low rate, and only a request after the whole wait shows that the system did not recover. */
const LAST_TRY_MS = 3_000;

/** @param schedule the faults, if they are fixed. */
function generated(
  testCase: Case,
  setting: FaultSetting & Pick<FaultEvents, "volleys"> & { readonly gate: RecoveryGate },
  options: WorkloadOptions,
  schedule: Schedule | null,
): RunActivity {
  const { definedFaults: defined = [], plan, system, workload } = testCase;
  const { faults, faultTargets: targets = {}, nemesisIntervalMs: intervalMs } = plan;
  const { flipFlops = false, quickRestarts = false, scenes: usesEpisodes = false } = plan;
  const { aimedFaults: aims = [], livenessMs, recoveryMs, timeLimitMs } = plan;
  const faultsMs = timeLimitMs - (livenessMs > 0 ? 0 : recoveryMs);
  // Allows for gaps between the outages.
  const outagesMs = (plan.longOutage?.durationMs ?? 0) * (2 * (plan.longOutage?.count ?? 1) - 1);
  let cutMs: number | undefined;
  const endFaultsAt = (nowNs: number): void => {
    cutMs ??= Math.min(0, Math.ceil(nowNs / NS_PER_MS) - faultsMs);
  };
  const { gate, volleys } = setting;
  const extensionMs = (): number =>
    gate.stuckNs
      ? Math.floor(gate.stuckNs / NS_PER_MS) - faultsMs
      : (cutMs ?? addedMsOf(setting) + Math.ceil(gate.extensionNs / NS_PER_MS));
  const nemeses = schedule
    ? { nemeses: createScheduledPackages(schedule.faults, setting) }
    : createNemeses({
        ...setting,
        gate: volleys?.after(gate) ?? gate,
        rejoin:
          system.rejoinMs && traitsOf(system).isOpaque ? new RejoinGate(setting.cluster) : null,
        faults,
        defined,
        aims,
        operations: maintenanceNames(setting.administered?.administration, plan),
        phases: plan.phases,
        toleratedOutageMs: plan.phases && system.toleratedOutageMs,
        onUnhealed: endFaultsAt,
        onDone: plan.phases?.at(-1)?.endsRun && endFaultsAt,
        intervalMs,
        endNs: () => (faultsMs + outagesMs + extensionMs()) * NS_PER_MS,
        targets,
        quickRestarts,
        injectsOnce: plan.longOutage !== undefined,
        ioFaults: plan.ioFaults === true,
        ioSearch: plan.ioSearch,
        usesEpisodes,
        usesRareLogs: usesRareLogs(testCase),
        flipFlops,
        voters: votersOf(testCase),
        mayStop: (f) => wantsAllNodes(testCase, f),
        failoverMs: system.failoverMs,
        rejoinMs: system.rejoinMs,
        ...shapeOf(testCase),
        operationWaitMs: operationWaitMsOf(plan),
        isSharded: system.servesWhenWhole === "all" && workload.requests.includes("txn"),
      });
  // A simulated hunt has its own wait (`recoveryOf`).
  const isSimulatedHunt = plan.isOneOfMany && !hasRealPrograms(plan);
  const awaitsRecovery = !isSimulatedHunt && livenessMs === 0 && recoveryMs > 0 && plan.rate > 0;
  return {
    generator: atRate(plan, operationsOf(testCase, options)),
    ...finalOperations(testCase, options),
    ...(schedule === null && setting.cluster.driver === "sim" && { longOutage: plan.longOutage }),
    ...(plan.overload ? startingAt(plan.overload.windowMs, nemeses) : nemeses),
    extensionMs,
    timeLimitMs,
    recoveryMs,
    recoveryWaitMs: awaitsRecovery
      ? RECOVERY_WAIT_MS + (system.failoverMs ?? 0) + (plan.groups ? LAST_TRY_MS : 0)
      : 0,
  };
}

function operationsOf({ plan, workload }: Case, options: WorkloadOptions): Generator {
  const { lookInstead } = workload;
  const all = workload.generator(options);
  if (!plan.scenes || !lookInstead) return all;
  const spell = { ...READ_AFTER_FAULTS, successes: plan.readsAfterHeal ?? READS_AFTER_HEAL };
  return mapAfter(spell, (op) => ({ ...op, value: null, ...lookInstead(op) }), all);
}

function addedMsOf({ crashTours, failovers }: FaultSetting): number {
  return (failovers?.extensionMs ?? 0) + (crashTours?.extensionMs ?? 0);
}

/** Several times the usual gap between operations. A run that need not test every fault does not wait. */
function operationWaitMsOf(plan: Plan): number {
  return mayHaveGaps(plan) || plan.rate === 0 ? 0 : Math.ceil(Math.max(2_000, 5_000 / plan.rate));
}

/** Holds all faults back, so that the throughput before an overload is that of a healthy system. */
function startingAt(
  startMs: number,
  { nemeses, scheduler }: Pick<RunActivity, "nemeses" | "scheduler">,
): Pick<RunActivity, "nemeses" | "scheduler"> {
  const later = (g?: Generator | null) => (g ? notBefore(startMs * NS_PER_MS, g) : null);
  return {
    nemeses: nemeses.map((it) => ({ ...it, generator: later(it.generator) })),
    scheduler: later(scheduler),
  };
}

/** How far clients may fall behind a schedule before their remaining operations are dropped. */
const CATCH_UP_MS = 60_000;

/**
 * A fixed schedule ends by itself, so the time limit is never reached: it includes the final operations, and each lane
 * heals after its last fault. With a liveness check, faults that outlast the plan's time stay active.
 */
function scheduled(
  testCase: Case,
  { operations, faults, generatesEnd }: Schedule,
  setting: FaultSetting,
  options: WorkloadOptions,
): RunActivity {
  const { plan } = testCase;
  const recoveryMs = generatesEnd ? plan.recoveryMs : 0;
  const times = [...operations.map(({ atMs }) => atMs), ...faults.map(({ stopAtMs }) => stopAtMs)];
  const lastMs = times.reduce((last, atMs) => Math.max(last, atMs), plan.timeLimitMs);
  return {
    generator: scheduledOperations(operations, plan.timeLimitMs),
    ...(generatesEnd ? finalOperations(testCase, options) : { finalGenerator: null }),
    nemeses: createScheduledPackages(
      faults,
      plan.exactSchedule && setting.cluster.driver === "sim"
        ? { ...setting, failovers: null }
        : setting,
      plan.livenessMs > 0 ? plan.timeLimitMs : undefined,
    ),
    timeLimitMs: Math.ceil(lastMs) + (plan.exactSchedule ? CATCH_UP_MS : 1) + recoveryMs,
    recoveryMs,
  };
}

function administeredBy({ plan, system }: Case, clock: Clock): Administered | undefined {
  const { nodes, settings } = plan;
  const { administration } = traitsOf(system);
  if (!administration) return undefined;
  return {
    administration,
    clock,
    operations: offeredOperations(administration, plan),
    membersAtStart: administration.membersAtStart(nodes, settings),
  };
}
