// Fits a run's load to virtual time, in which waiting is free and each request costs CPU. `loads.ts` has chosen the
// workloads and their shapes.

import { writeOnce } from "../../../workloads/registry.ts";
import type { Episode, Phase } from "../../core/faults/episodes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Choices } from "./choices.ts";
import type { GroupLoad } from "./loads.ts";

interface Burst {
  readonly needsBurst: boolean;
}

/** Requests a second between surges, and requests in a surge for each tenfold of the time since its event. */
const PACES = {
  main: { rate: 8, surge: 6 },
  other: { rate: 2, surge: 2 },
} as const;
/** The steady rate of a workload that has no keys, and so cannot run in a group. */
export const UNPACED_RATE = 40;
/** The requests of a phase whose load matters more than its faults. */
const PHASE_OPERATIONS = 500;
/** Fast enough for a step that waits for many writes, and for a slow disk to have some writes waiting. */
const BURST_RATES = { lag: 2_000, other: 150 } as const;
/** A server with stress values cuts its log after hundreds of writes. Others need thousands. */
const LAGS = [400, 1_500, 6_000] as const;
/** How many writes a surge has, compared with the load on real nodes. */
const SHARE_OF_WRITES = 1 / 6;
/** These themes cause no failover, so they test only as much as their load does. */
const LOADED_THEMES = ["no fault", "maintenance", "retries"];
/** A longer delay makes requests time out. */
const MOST_LATENCY_MS = 20;

/** The loads that last for the whole run. Without episodes, they have no events to gather around. */
export function steadyInVirtualTime(
  loads: readonly GroupLoad[],
  { faults, phases }: Plan,
  choices: Choices,
): readonly GroupLoad[] {
  if (!phases || faults.length === 0) return loads;
  const density = choices.pick("density of surges", [1, 2], (it) => 1 / it);
  const main = loads.find((it) => it.hasSpares) ?? loads[0];
  return loads.map((it) => surging(it, it === main ? "main" : "other", density));
}

function surging(load: GroupLoad, role: keyof typeof PACES, density = 1): GroupLoad {
  const { rate, surge } = PACES[role];
  return { ...load, rate, pace: { surge: density * surge } };
}

/** The additional load of a phase, or null if it is not worth its cost. */
export function addedInVirtualTime(
  load: GroupLoad,
  { episodes, fromMs, needsBurst, theme, untilMs }: Phase & Burst & { readonly theme: string },
  choices: Choices,
): GroupLoad | null {
  if (needsBurst) {
    const writes = awaitedWrites(episodes);
    const rate = BURST_RATES[writes > 0 ? "lag" : "other"];
    const maxOperations = Math.round(1.2 * writes) + PHASE_OPERATIONS;
    return { ...load, rate, pace: { duringFaults: true, maxOperations } };
  }
  if (LOADED_THEMES.includes(theme) || load.workload === writeOnce.name) {
    // Without faults, only requests that overlap can show anything.
    const spread = (1_000 * PHASE_OPERATIONS) / (untilMs - fromMs);
    const rate = theme === "no fault" ? 4 * load.rate : Math.min(load.rate, spread);
    return { ...load, rate, pace: { maxOperations: PHASE_OPERATIONS } };
  }
  return choices.share("added load", 1 / 3) ? surging(load, "main") : null;
}

/** Makes most lags short. Without a burst, a step gets few writes, and so must wait for fewer. */
export function withAffordableLag(
  { episode, needsBurst }: Burst & { readonly episode: Episode },
  choices: Choices,
): Episode {
  const waiting = (countOf: (count: number) => number): Episode => ({
    ...episode,
    steps: episode.steps.map((it) =>
      typeof it.until === "number" ? { ...it, until: countOf(it.until) } : it,
    ),
  });
  if (!needsBurst) return waiting((count) => Math.ceil(count * SHARE_OF_WRITES));
  if (awaitedWrites([episode]) <= LAGS[0]) return episode;
  const most = choices.pick("longest lag", LAGS, (it) => LAGS.length - LAGS.indexOf(it));
  return waiting((count) => (count > LAGS[1] ? most : Math.min(count, most)));
}

/** The writes that the long steps of these episodes wait for. */
export function awaitedWrites(episodes: readonly Episode[]): number {
  const counts = episodes.flatMap((it) => it.steps).map(({ until }) => Number(until) || 0);
  return counts.reduce((sum, count) => sum + (count > 1 ? count : 0), 0);
}

/**
 * Computing takes no virtual time, so only the delay of messages leaves work half done when a fault comes.
 * @param failoverMs null before the first is measured.
 */
export function chooseLatency(failoverMs: number | null, choices: Choices): Plan["latency"] {
  const share = failoverMs === null ? 0 : choices.pick("latency", [0, 1 / 60, 1 / 20]);
  const meanMs = Math.min(MOST_LATENCY_MS, Math.max(1, Math.round(share * (failoverMs ?? 0))));
  return {
    meanMs,
    kind: choices.pick("latency distribution", ["uniform", "exponential"] as const),
  };
}
