import { NS_PER_MS } from "../../../core/ids.ts";
import type { Fault } from "../../fault.ts";
import type { Step } from "../../scheduler/policy.ts";
import { type ScenarioStep, type Situation, unseenOf } from "./select-scenario.ts";

/** The restarts of a run so far, each from the start of the heal until the nodes were ready. */
export interface Restarts {
  /** The best estimate for one node, because longer restarts may have waited for other nodes. Null before the first. */
  readonly shortestMs: number | null;
  readonly totalMs: number;
}

/** The crashes that a run can afford next. */
export type CrashLimit = "none" | "one-node" | "one-crash" | "unlimited";

export const NO_RESTARTS: Restarts = { shortestMs: null, totalMs: 0 };

/** Scenarios assume that a restart is faster than this. */
const SLOW_MS = 3_000;
/** The share of a run that slow restarts may take. */
const SHARE = 1 / 3;
/** Nodes that restart together compete for the CPU, and then have to form a cluster. */
const ALL_NODES_FACTOR = 2;

/** Adds the completed restarts of a scenario. */
export function restartsAfter(before: Restarts, steps: readonly Step[]): Restarts {
  return steps
    .filter(({ fault, status }) => fault.isCrash && status === "done")
    .map(({ dueNs, invokedNs }) => Math.round((dueNs - invokedNs) / NS_PER_MS))
    .reduce(
      ({ shortestMs, totalMs }, ms) => ({
        shortestMs: Math.min(shortestMs ?? ms, ms),
        totalMs: totalMs + ms,
      }),
      before,
    );
}

/** The duration of a restart, or 0 unless restarts are known to be slow. */
export function slowRestartMs({ shortestMs }: Restarts): number {
  return shortestMs !== null && shortestMs >= SLOW_MS ? shortestMs : 0;
}

/** Keeps slow restarts within their share of the run, and spreads them over it. */
export function crashLimitOf(restarts: Restarts, situation: Situation, nowMs: number): CrashLimit {
  const { hasCrashedAll, leftMs } = situation;
  const oneMs = slowRestartMs(restarts);
  if (oneMs === 0) return "unlimited";
  const budgetMs = Math.min(leftMs, SHARE * (nowMs + leftMs) - restarts.totalMs);
  if (budgetMs < oneMs || restarts.totalMs > SHARE * nowMs) return "none";
  const allMs = ALL_NODES_FACTOR * oneMs;
  if (budgetMs >= allMs && unseenOf(situation).length === 0) return "one-crash";
  // Save the budget for the crash of all nodes, which follows the faults that are still missing.
  return budgetMs >= allMs && !hasCrashedAll ? "none" : "one-node";
}

/**
 * Reduces a scenario with crashes to its first crash. A slow restart would outlast the other steps, or wait for a
 * quorum that they prevent.
 */
export function withinLimit(
  scenario: readonly ScenarioStep[],
  limit: CrashLimit,
  { faults, hasCrashedAll }: Situation,
): readonly ScenarioStep[] {
  const crash = scenario.find(({ fault }) => fault.isCrash);
  if (limit === "unlimited" || crash === undefined) return scenario;
  const aimed = (fault: Fault<string>, targets: readonly string[]): readonly ScenarioStep[] => {
    const target = targets.find((it) => fault.targets.includes(it));
    return [{ ...crash, afterMs: 0, ...(target && { fault, target }) }];
  };
  // There may be time for only one more crash, so it is the one that tests the most.
  if (limit === "one-crash" && !hasCrashedAll)
    return aimed(faults.find(({ name }) => name === "power-loss") ?? crash.fault, ["all"]);
  const isTooWide = limit !== "one-crash" && ["all", "majority"].includes(crash.target);
  return aimed(crash.fault, isTooWide ? ["leader", "one", "minority"] : []);
}
