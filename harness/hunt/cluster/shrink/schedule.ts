import { z } from "zod";
import { faultOptionsSchema } from "../../../core/faults/explicit-values.ts";
import { faultRecords } from "../../../core/faults/faults.ts";
import type { ScheduledFault } from "../../../core/faults/schedule.ts";
import type { History } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { type ClientGroup, withGroups } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import type { Json } from "../../../core/values/json.ts";
import type { FaultOptions } from "../../../nemesis/fault-options.ts";
import { faultNamed } from "../../../nemesis/faults/registry.ts";
import { needsLeader } from "../../../nemesis/targets.ts";
import { normalizePlan } from "../../../run/normalize-schedule.ts";
import type { Recording } from "../../replay/recording.ts";
import type { Span, Timeline } from "./timeline.ts";

/** Long enough for an election, or for clients to write something that can be lost. */
const QUIET_MS = 2_000;
/** Faults that are this close leave no time for a repair, so they belong to one episode. */
const TOUCH_MS = 200;
/** Longer than the timeouts after which most systems take over the work of a node. */
const LONG_FAULT_MS = 10_000;

/**
 * A run whose faults have recorded times. Its smaller plans generate their operations: real timing never repeats, and
 * without a recovery period and final reads, a shorter run could fail for a new and false reason.
 */
export function timelineOfSchedule(plan: Plan, healMs: number): Timeline<Span<ScheduledFault>> {
  const episodes: Span<ScheduledFault>[] = [];
  for (const fault of faultsIn(plan)) {
    const touches = fault.startAtMs <= (episodes.at(-1)?.untilMs ?? -Infinity) + TOUCH_MS;
    const { fromMs = fault.startAtMs, steps = [] } = (touches && episodes.pop()) || {};
    episodes.push({ fromMs, untilMs: lastEndMs([...steps, fault]), steps: [...steps, fault] });
  }
  const planOf = (kept: readonly Span<ScheduledFault>[], slack: number): Plan => {
    const faults = kept.flatMap((it) => it.steps);
    // In the recorded run, the system's timeouts may have expired only during later faults.
    const leastMs = faults.length === 1 && slack > 2 && slack < Infinity ? LONG_FAULT_MS : 0;
    const stopMs = (it: ScheduledFault) => Math.max(it.stopAtMs, it.startAtMs + leastMs);
    const held = faults.map((it) => ({ ...it, stopAtMs: stopMs(it) }));
    return withoutIdleTime(withFaults(plan, held), slack * QUIET_MS, healMs);
  };
  return { episodes, planOf };
}

export function faultsIn({ schedule }: Plan): readonly ScheduledFault[] {
  return schedule?.faults ?? [];
}

/** The plan with these faults. The time limit grows if the recovery period would not fit after them. */
export function withFaults(plan: Plan, faults: readonly ScheduledFault[]): Plan {
  const timeLimitMs = Math.max(plan.timeLimitMs, Math.ceil(lastEndMs(faults) + plan.recoveryMs));
  const schedule = { operations: [], faults, generatesOperations: true };
  const { aimedFaults: _, ...rest } = plan;
  return normalizePlan(keepingGroups({ ...rest, timeLimitMs, schedule }, plan.groups));
}

/** The plan with these groups, if there are any. Those that end last work to the end, so that they see the recovery. */
export function keepingGroups(plan: Plan, groups: readonly ClientGroup[] = []): Plan {
  if (groups.length === 0) return plan;
  const lastMs = Math.max(...groups.map(({ untilMs }) => untilMs));
  const untilMs = plan.timeLimitMs;
  return withGroups(
    plan,
    groups.map((it) => (it.untilMs === lastMs ? { ...it, untilMs } : it)),
  );
}

/**
 * Aims the faults that were aimed at the leader, or away from it, in that way again. Another node may lead in a replay,
 * especially when earlier faults are gone.
 */
export function withLeaderTargets(plan: Plan, { history, plan: recorded }: Recording): Plan {
  if (history === null || recorded.schedule !== null) return plan;
  const starts = faultRecords(history).filter(({ record }) => record.effect !== undefined);
  const seen = new Map<string, number>();
  const faults = faultsIn(plan).map((each) => {
    const at = seen.get(each.fault) ?? 0;
    seen.set(each.fault, at + 1);
    const start = starts.filter(({ record }) => record.fault === each.fault)[at];
    const target = start?.record.target;
    if (!start || target === undefined || isAdmin(each) || !dependsOnLeader(target)) return each;
    const options = optionsIn(each.value) ?? optionsIn(invocationOf(start.op, history)?.value);
    return { ...each, value: { target, ...(options && { options }) } };
  });
  return withFaults(plan, faults);
}

/**
 * Shortens each period without a fault to at most `quietMs`. The recovery period at the end is kept.
 * @param healMs is not idle time. A fault whose whole duration passes while the one before it heals is not injected.
 */
export function withoutIdleTime(plan: Plan, quietMs: number, healMs = 0): Plan {
  let removedMs = 0;
  let busyUntilMs = 0;
  const faults = faultsIn(plan).map((each) => {
    removedMs += Math.max(0, each.startAtMs - busyUntilMs - quietMs);
    busyUntilMs = Math.max(busyUntilMs, endMs(each) + healMs);
    const startAtMs = Math.round(each.startAtMs - removedMs);
    return { ...each, startAtMs, stopAtMs: startAtMs + Math.ceil(each.stopAtMs - each.startAtMs) };
  });
  const shortestMs = Math.min(plan.timeLimitMs, plan.recoveryMs + quietMs);
  return withFaults({ ...plan, timeLimitMs: shortestMs }, faults);
}

/** The longest time that healing a fault took in a run, such as the start of a killed node. */
export function longestHealMs(history: History): number {
  const heals = faultRecords(history).filter(({ record }) => record.phase === "stop");
  const times = heals.map(({ op }) => op.time - (invocationOf(op, history) ?? op).time);
  return Math.ceil(Math.max(0, ...times) / NS_PER_MS);
}

/** A process fault records its options in its effect. Those of other faults, such as a latency, are in the invocation. */
function optionsIn(value: Json | undefined): FaultOptions | undefined {
  return withOptionsSchema.safeParse(value).data?.options;
}

const withOptionsSchema = z.object({ options: faultOptionsSchema });

function invocationOf({ f, index }: Op, { nemesisOps }: History): Op | undefined {
  return nemesisOps.findLast((op) => op.f === f && op.index < index);
}

function dependsOnLeader(target: string): boolean {
  const selector = target.split(".").at(-1) ?? "";
  return needsLeader(selector) || selector === "followers";
}

function lastEndMs(faults: readonly ScheduledFault[]): number {
  return faults.reduce((last, it) => Math.max(last, endMs(it)), 0);
}

/** An admin operation is undone only at the end of the run, so its stop time says nothing about its duration. */
function endMs(fault: ScheduledFault): number {
  return isAdmin(fault) ? fault.startAtMs + ADMIN_MS : fault.stopAtMs;
}

const ADMIN_MS = 1_000;

function isAdmin({ fault }: ScheduledFault): boolean {
  return faultNamed(fault).isAdminOperation === true;
}
