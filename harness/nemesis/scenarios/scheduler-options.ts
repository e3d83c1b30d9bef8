import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Seed } from "../../core/random.ts";
import type { ScenarioFault } from "./select-scenario.ts";

export interface SchedulerFault extends ScenarioFault {
  /** The operations that start and stop the fault. They run on the lane with the fault's name. */
  readonly start: string;
  readonly stop: string;
}

export interface ScenarioSchedulerOptions {
  readonly seed: Seed;
  /** The approximate time between two faults of the same type. */
  readonly intervalMs: number;
  /** No operation starts after this time. Faults that are still active are left to the final heal. */
  readonly endMs: number;
  readonly faults: readonly SchedulerFault[];
  /** True if some nodes are not members, or if members can change or be lost. Default: false. */
  readonly membersChange?: boolean;
  /** Maximum time that clients wait for a new leader after one is lost. Default: 1 second. */
  readonly failoverMs?: number | undefined;
  /** How long nodes may take to rejoin after a scenario, even though operations succeed. Default: 0. */
  readonly rejoinMs?: number | undefined;
  /** True if each node holds different data and transactions span nodes. Default: nodes are replicas. */
  readonly isSharded?: boolean | undefined;
  /** Operation types that may be unavailable during any fault. Default: none. */
  readonly mayStop?: ((f: string) => boolean) | undefined;
}

const ELECTION_MS = 1_000;

/** A fraction of the interval, and at least one millisecond. */
export function partOfIntervalNs(
  { intervalMs }: ScenarioSchedulerOptions,
  fraction: number,
): TimeNs {
  return Math.max(1, Math.round(fraction * intervalMs)) * NS_PER_MS;
}

export function failoverNs({ failoverMs = ELECTION_MS }: ScenarioSchedulerOptions): TimeNs {
  return failoverMs * NS_PER_MS;
}
