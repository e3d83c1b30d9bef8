import type { FaultName } from "../../../core/faults/faults.ts";

/** The faults that suspend a node, in order of preference. */
export const PAUSE: readonly FaultName[] = ["pause", "freeze"];

export type Span = readonly [low: number, high: number];

/** The template of a scenario step. Times are in milliseconds for a 5 s fault interval, and scale with the interval. */
export interface StepTemplate {
  /** Alternatives in order of preference. The first fault that the run enables is used. */
  readonly faults: readonly FaultName[];
  /** Groups in order of preference. A random target is picked from the first group that has an enabled target. */
  readonly targets: readonly (readonly string[])[];
  readonly after: Span;
  readonly lasts: Span;
  /** Keeps this fault active until shortly after the first step heals, however long that waits for a failover. */
  readonly outlastsFirst?: true;
}

/** A combination of timed faults. Steps after the first are skipped if the run does not enable their faults. */
export type FaultScenario = readonly StepTemplate[];

/** A slow network: more work is half done when a node fails, and restarted nodes receive old messages. */
export const SLOW: StepTemplate = {
  faults: ["packet"],
  targets: [["all"], ["majority", "minority"]],
  after: [0, 0],
  lasts: [1_200, 1_500],
};

/** All nodes restart and recover from their logs. */
export const RESTARTED: FaultScenario = [
  { faults: ["kill"], targets: [["all"]], after: [0, 0], lasts: [50, 200] },
];
