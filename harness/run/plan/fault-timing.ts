import { UsageError } from "../../core/errors.ts";
import { timingWith } from "../../core/plans/overload.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { outageMsOf } from "../../nemesis/episodes/single-run/outage.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import { targetsWithoutLeaders } from "../../nemesis/packages.ts";
import type { System } from "../../system/system.ts";
import { detectionMsOf } from "../system-shape.ts";
import { defaultsOf, RUN_DEFAULTS } from "./run-defaults.ts";
import type { RunFlags } from "./run-request.ts";

/** Duration of the fault-free period at the end of a run. */
const RECOVERY_MS = 3_000;

/** Enough for about a hundred crashes. */
const CRASH_TOUR_MS = 240_000;
/** A crash needs no time to take effect, so a run with no other kind of fault has them this often. */
const CRASH_INTERVAL_MS = 500;

/** The partitions that Jepsen uses when it knows no leader. With two nodes, only the first is possible. */
const JEPSEN_PARTITIONS = ["one", "minority-third", "halves", "majorities-ring"] as const;
export const READS_AFTER_HEAL = 20;

type Timing = Pick<
  Plan,
  | "crashTourMs"
  | "extendsForFailover"
  | "failoverTimeoutMs"
  | "faultTargets"
  | "flipFlops"
  | "overload"
  | "readsAfterHeal"
  | "recoveryMs"
  | "scenes"
  | "timeLimitMs"
> &
  Partial<Pick<Plan, "nemesisIntervalMs">>;

/**
 * Chooses the timing and targets of faults: episodes designed to expose bugs, or, with `--flip-flop`, random times as
 * in Maelstrom, where a fault can stay active until the run ends. A default time limit grows to fit the faults.
 * @throws UsageError if the durations of the faults do not fit in the user's time limit.
 */
export function faultTimingOf(
  flags: RunFlags,
  system: System,
  plan: Pick<Plan, "aimedFaults" | "driver" | "faults" | "nodes" | "roles">,
): Timing {
  const { flipFlop, timeLimit } = flags;
  const { failoverMs = 0, hasLeaders, overload } = system;
  const isFixed =
    flags.isTimeLimitSet || timeLimit !== defaultsOf({ bin: flags.bin }, system).timeLimit;
  const neededMs = aimedTimeMs(plan);
  const usualMs = flipFlop ? 0 : Math.min(RECOVERY_MS, Math.round(250 * timeLimit));
  const { recoveryMs, timeLimitMs: shortestMs } = overload
    ? timingWith(overload, neededMs, plan.faults.length > 0 ? RECOVERY_MS : 0)
    : { recoveryMs: usualMs, timeLimitMs: 0 };
  if (isFixed && shortestMs > timeLimit * 1_000)
    throw new UsageError(
      `--time-limit ${timeLimit} is too short for the overload of ${system.name} and its recovery`,
      { hint: `Pass at least ${shortestMs / 1_000} seconds, or omit --time-limit.` },
    );
  if (isFixed && neededMs > 0 && neededMs + recoveryMs >= timeLimit * 1_000)
    throw new UsageError(
      `--time-limit ${timeLimit} is too short for ${neededMs / 1_000} s of faults and ${recoveryMs / 1_000} s of recovery`,
      { hint: "Raise the time limit, shorten the durations, or omit --time-limit." },
    );
  // Each aimed fault is followed by a pause of up to one interval.
  const pausesMs = (1 + (plan.aimedFaults?.length ?? 0)) * flags.faultInterval * 400;
  const fittingS =
    isFixed || neededMs === 0
      ? 0
      : Math.ceil((Math.max(neededMs + recoveryMs, shortestMs) + pausesMs) / 1_000);
  // A run with leaders is extended while it waits for a failover. Without them, the time for an outage is known now.
  const mayGrow = !isFixed && !flipFlop && hasLeaders === false && plan.faults.length > 0;
  const outageMs = mayGrow ? outageMsOf(detectionMsOf(plan, system)) : 0;
  const withOutageS =
    outageMs === 0 ? 0 : Number(RUN_DEFAULTS.timeLimit) + Math.ceil(outageMs / 1_000);
  const failoverTimeoutMs = Math.round(flags.failoverTimeout * 1_000);
  const isDefaultTimeout = flags.failoverTimeout === RUN_DEFAULTS.failoverTimeout;
  const timing = {
    recoveryMs,
    timeLimitMs: Math.max(
      Math.round(Math.max(timeLimit, fittingS, withOutageS) * 1_000),
      shortestMs,
    ),
    ...(overload && { overload }),
    ...(!isFixed && !flipFlop && crashTourOf(flags, plan)),
    ...(hasLeaders !== false && {
      failoverTimeoutMs: Math.max(failoverTimeoutMs, isDefaultTimeout ? failoverMs : 0),
      ...(!isFixed && { extendsForFailover: true }),
    }),
  };
  const targets = targetsWithoutLeaders(plan.faults);
  if (!flipFlop)
    return {
      ...timing,
      scenes: true,
      ...readsAfterHealOf(flags),
      ...(hasLeaders === false && { faultTargets: targets }),
    };
  const partition = plan.nodes.length > 2 ? JEPSEN_PARTITIONS : JEPSEN_PARTITIONS.slice(0, 1);
  const faultTargets = targets.partition ? { ...targets, partition } : targets;
  return { ...timing, flipFlops: true, faultTargets };
}

/** At a low rate, the usual reads would last until the next heal, and nothing would be written. */
function readsAfterHealOf({ faultInterval, rate }: RunFlags): Pick<Timing, "readsAfterHeal"> {
  const readsAfterHeal = Math.ceil((rate * faultInterval) / 2.5);
  return readsAfterHeal < READS_AFTER_HEAL ? { readsAfterHeal } : {};
}

/** In the simulator, a run goes on until each I/O site has had its crashes, unless the user has aimed them. */
function crashTourOf(
  { faultInterval }: RunFlags,
  { aimedFaults = [], driver, faults }: Pick<Plan, "aimedFaults" | "driver" | "faults">,
): Pick<Timing, "crashTourMs" | "nemesisIntervalMs"> {
  const isAimed = aimedFaults.some(
    ({ fault, options = {} }) =>
      fault === "crash-point" && (options.at ?? options.file ?? options.nth),
  );
  if (driver !== "sim" || !faults.includes("crash-point") || isAimed) return {};
  const isQuick =
    faultInterval === RUN_DEFAULTS.faultInterval && faults.every((it) => hasTrait(it, "isCrash"));
  return { crashTourMs: CRASH_TOUR_MS, ...(isQuick && { nemesisIntervalMs: CRASH_INTERVAL_MS }) };
}

/** The time needed to inject each fault with a duration once. Faults of the same type take turns. */
export function aimedTimeMs({ aimedFaults = [] }: Pick<Plan, "aimedFaults">): number {
  const totalOf = (name: string): number =>
    aimedFaults.reduce(
      (sum, { durationMs = 0, fault }) => sum + (fault === name ? durationMs : 0),
      0,
    );
  return Math.max(0, ...aimedFaults.map(({ fault }) => totalOf(fault)));
}
