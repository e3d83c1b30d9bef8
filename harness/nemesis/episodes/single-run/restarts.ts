import type { EpisodeStep } from "../../../core/faults/episodes.ts";
import type { FaultName } from "../../../core/faults/faults.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { hasTrait } from "../../faults/registry.ts";
import type { Step } from "../../scheduler/policy.ts";
import { type Situation, unseenOf } from "./select-episode.ts";

/** The restarts of a run so far, each from the start of the heal until the nodes were ready. */
export interface Restarts {
  /** The best estimate for one node, because longer restarts may have waited for other nodes. Null before the first. */
  readonly shortestMs: number | null;
  readonly totalMs: number;
}

/** The crashes that a run can afford next. */
export type CrashLimit = "none" | "one-node" | "one-crash" | "unlimited";

export const NO_RESTARTS: Restarts = { shortestMs: null, totalMs: 0 };

/** Episodes assume that a restart is faster than this. */
const SLOW_MS = 3_000;
/** The share of a run that slow restarts may take. */
const SHARE = 1 / 3;
/** Nodes that restart together compete for the CPU, and then have to form a cluster. */
const ALL_NODES_FACTOR = 2;

/** Adds the completed restarts of an episode. */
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
 * Reduces an episode with crashes to its first crash. A slow restart would outlast the other steps, or wait for a
 * quorum that they prevent.
 */
export function withinLimit(
  episode: readonly EpisodeStep[],
  limit: CrashLimit,
  { faults, hasCrashedAll }: Situation,
): readonly EpisodeStep[] {
  const crash = episode.find(({ fault }) => hasTrait(fault, "isCrash"));
  if (limit === "unlimited" || crash === undefined) return episode;
  const aimed = (fault: FaultName, targets: readonly unknown[]): readonly EpisodeStep[] => {
    const own = faults.find(({ name }) => name === fault)?.targets ?? [];
    const [target = own[0] ?? "one"] = targets.flatMap((wanted) =>
      own.filter((it) => it === wanted),
    );
    return [
      { fault, target, start: "with", delay: 0, duration: crash.duration, outlastsFailover: true },
    ];
  };
  // There may be time for only one more crash, so it is the one that tests the most.
  if (limit === "one-crash" && !hasCrashedAll)
    return aimed(faults.some(({ name }) => name === "power-loss") ? "power-loss" : crash.fault, [
      "all",
      crash.target,
    ]);
  const isTooWide =
    limit !== "one-crash" && (crash.target === "all" || crash.target === "majority");
  return aimed(crash.fault, [...(isTooWide ? ["leader", "one", "minority"] : []), crash.target]);
}
