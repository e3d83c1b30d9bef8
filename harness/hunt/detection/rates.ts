import { type Interval, median, wilson } from "../../core/values/statistics.ts";
import type { Conditions, Trial } from "./trials.ts";

/** How often runs find a planted bug. */
export interface DetectionRate {
  readonly bug: string;
  /** The conditions under which the bug was tested. */
  readonly conditions: Conditions;
  readonly runs: number;
  readonly found: number;
  readonly unknown: number;
  /** The 95% confidence interval of the detection rate. */
  readonly interval: Interval;
  /** Median time from the start of a run to the violation, or null if no time was recorded. */
  readonly medianMs: number | null;
}

/** Returns one rate for each combination of bug and conditions, in order of first appearance. */
export function ratesOf(trials: readonly Trial[]): readonly DetectionRate[] {
  const groups = new Map<string, [Trial, ...Trial[]]>();
  for (const trial of trials) {
    const key = JSON.stringify([trial.bug, trial.conditions]);
    const own = groups.get(key);
    if (own) own.push(trial);
    else groups.set(key, [trial]);
  }
  return [...groups.values()].map(rateOf);
}

function rateOf(trials: readonly [Trial, ...Trial[]]): DetectionRate {
  const [{ bug, conditions }] = trials;
  const found = trials.filter(({ outcome }) => outcome === "found");
  return {
    bug,
    conditions,
    runs: trials.length,
    found: found.length,
    unknown: trials.filter(({ outcome }) => outcome === "unknown").length,
    interval: wilson(found.length, trials.length),
    medianMs: median(found.flatMap(({ foundAfterMs }) => foundAfterMs ?? [])),
  };
}

/** Returns each bug's latest series of trials under `conditions`, ignoring workload and settings. */
export function trialsLike(
  trials: readonly Trial[],
  system: string,
  conditions: Conditions,
): readonly Trial[] {
  const alike = trials.filter(
    (trial) => trial.system === system && areAlike(trial.conditions, conditions),
  );
  const newest = new Map<string, string>();
  for (const { bug, series } of alike)
    if (series > (newest.get(bug) ?? "")) newest.set(bug, series);
  return alike.filter(({ bug, series }) => newest.get(bug) === series);
}

/** Whether two sets of conditions match, ignoring workload and settings, which are specific to each bug. */
export function areAlike(left: Conditions, right: Conditions): boolean {
  return comparisonKey(left) === comparisonKey(right);
}

function comparisonKey({ settings: _, workload: __, faults, ...conditions }: Conditions): string {
  return JSON.stringify([faults.toSorted(), Object.entries(conditions).toSorted()]);
}
