import type { FaultName } from "../../core/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { AvailabilityTracker } from "./availability-tracker.ts";
import {
  failoverNs,
  partOfIntervalNs,
  type ScenarioSchedulerOptions,
  type SchedulerFault,
} from "./scheduler-options.ts";
import { selectScenario } from "./select-scenario.ts";
import { initialStepStates, type StepState } from "./step-state.ts";

export interface ScenarioSchedulerState {
  /** The number of scenarios started so far. */
  readonly scenarios: number;
  readonly startedNs: TimeNs;
  /** The duration of the longest scenario so far, including the time until operations succeeded again. */
  readonly longestNs: TimeNs;
  readonly steps: readonly StepState[];
  /** When the last step of the latest scenario finished. */
  readonly quietNs: TimeNs;
  readonly seen: ReadonlyMap<FaultName, number>;
  readonly tracker: AvailabilityTracker;
}

/** Fractions of an interval. */
const SHORTEST_QUIET = 0.03;
/** With short scenarios, each fault type occurs slightly more often than once per interval. */
const PACE = 0.8;

/** How long the first scenario waits for the cluster to become available. */
const STARTUP_NS = 3_000 * NS_PER_MS;

/** When the next scenario starts: once operations succeed again, or after the failover timeout if they do not. */
export function nextScenarioDueNs(
  state: ScenarioSchedulerState,
  options: ScenarioSchedulerOptions,
): TimeNs {
  const { startedNs, quietNs, scenarios, tracker, steps } = state;
  const { faults, rejoinMs = 0 } = options;
  const timeoutNs = Math.max(scenarios === 0 ? STARTUP_NS : 0, failoverNs(options));
  const restNs = tracker.isBack() ? partOfIntervalNs(options, SHORTEST_QUIET) : timeoutNs;
  const kinds = new Set(steps.map(({ step }) => step.fault));
  const paceNs = partOfIntervalNs(options, (PACE * kinds.size) / faults.length);
  const soonestNs = Math.max(startedNs + paceNs, quietNs + rejoinMs * NS_PER_MS);
  return Math.max(quietNs + restNs, scenarios === 0 ? 0 : soonestNs);
}

/** Starts the next scenario now, chosen to fit the faults covered so far and the remaining time. */
export function withNextScenario(
  state: ScenarioSchedulerState,
  options: ScenarioSchedulerOptions,
  nowNs: TimeNs,
): ScenarioSchedulerState {
  const { startedNs, scenarios, seen, tracker } = state;
  const { endMs, intervalMs, isSharded = false, membersChange = false, rejoinMs = 0 } = options;
  const longestNs = Math.max(state.longestNs, scenarios === 0 ? 0 : nowNs - startedNs);
  const faults = wantedAfter(longestNs, seen, options);
  const unserved = faults.flatMap(({ name }) => (tracker.isServedUnder(name) ? [] : [name]));
  const selection = {
    seed: options.seed,
    intervalMs,
    faults,
    seen,
    unserved: new Set(unserved),
    leftMs: (endMs * NS_PER_MS - nowNs) / NS_PER_MS,
    scenarioMs: longestNs / NS_PER_MS,
    membersChange,
    isSlow: rejoinMs > 0,
    isSharded,
  };
  const steps = initialStepStates(selectScenario(selection, scenarios), nowNs);
  return { ...state, scenarios: scenarios + 1, startedNs: nowNs, longestNs, steps };
}

/** The faults to choose from: all of them, or only unused ones (if any) after a scenario longer than an interval. */
export function wantedAfter(
  scenarioNs: TimeNs,
  seen: ScenarioSchedulerState["seen"],
  options: ScenarioSchedulerOptions,
): readonly SchedulerFault[] {
  const { faults } = options;
  // Corruption is postponed until the end anyway, because corrupted nodes may not return.
  const unseen = faults.filter(({ name }) => !seen.has(name) && name !== "corruption");
  return unseen.length > 0 && scenarioNs > partOfIntervalNs(options, 1) ? unseen : faults;
}
