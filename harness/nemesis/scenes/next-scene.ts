import type { FaultName } from "../../core/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import {
  type CampaignFault,
  type CampaignOptions,
  failoverNs,
  partOfIntervalNs,
} from "./campaign-options.ts";
import { sceneOf } from "./casting.ts";
import { type Played, toBePlayed } from "./played.ts";
import type { Service } from "./service.ts";

export interface CampaignState {
  /** Begun so far. */
  readonly scenes: number;
  readonly beganNs: TimeNs;
  /** That a scene took, with the time until clients were served again. */
  readonly longestNs: TimeNs;
  readonly strokes: readonly Played[];
  /** When the last one of them was over. */
  readonly quietNs: TimeNs;
  readonly seen: ReadonlyMap<FaultName, number>;
  readonly service: Service;
}

/** Fractions of an interval. */
const SHORTEST_QUIET = 0.03;
/** A kind comes a little more often than once an interval where scenes are short. */
const PACE = 0.8;

/** So long the first scene waits for a cluster to get going. */
const BEGINNING_NS = 3_000 * NS_PER_MS;

/** When clients are served again, or have not been for long. */
export function dueOfNextScene(state: CampaignState, options: CampaignOptions): TimeNs {
  const { beganNs, quietNs, scenes, service, strokes } = state;
  const { faults, rejoinMs = 0 } = options;
  const patienceNs = Math.max(scenes === 0 ? BEGINNING_NS : 0, failoverNs(options));
  const restNs = service.isBack() ? partOfIntervalNs(options, SHORTEST_QUIET) : patienceNs;
  const kinds = new Set(strokes.map(({ stroke }) => stroke.fault));
  const paceNs = partOfIntervalNs(options, (PACE * kinds.size) / faults.length);
  const soonestNs = Math.max(beganNs + paceNs, quietNs + rejoinMs * NS_PER_MS);
  return Math.max(quietNs + restNs, scenes === 0 ? 0 : soonestNs);
}

/** With a scene that begins now, and fits what has been survived and the time that is left. */
export function withNextScene(
  state: CampaignState,
  options: CampaignOptions,
  nowNs: TimeNs,
): CampaignState {
  const { beganNs, scenes, seen, service } = state;
  const { endMs, intervalMs, isSharded = false, membersChange = false, rejoinMs = 0 } = options;
  const longestNs = Math.max(state.longestNs, scenes === 0 ? 0 : nowNs - beganNs);
  const faults = wantedAfter(longestNs, seen, options);
  const unserved = faults.flatMap(({ name }) => (service.isServedUnder(name) ? [] : [name]));
  const casting = {
    seed: options.seed,
    intervalMs,
    faults,
    seen,
    unserved: new Set(unserved),
    leftMs: (endMs * NS_PER_MS - nowNs) / NS_PER_MS,
    sceneMs: longestNs / NS_PER_MS,
    membersChange,
    isSlow: rejoinMs > 0,
    isSharded,
  };
  const strokes = toBePlayed(sceneOf(casting, scenes), nowNs);
  return { ...state, scenes: scenes + 1, beganNs: nowNs, longestNs, strokes };
}

/** All kinds; after a scene that took longer than an interval only those that have not come yet, while there are such. */
export function wantedAfter(
  sceneNs: TimeNs,
  seen: CampaignState["seen"],
  options: CampaignOptions,
): readonly CampaignFault[] {
  const { faults } = options;
  // Damaged nodes may not come back: that waits for the end anyway.
  const unseen = faults.filter(({ name }) => !seen.has(name) && name !== "corruption");
  return unseen.length > 0 && sceneNs > partOfIntervalNs(options, 1) ? unseen : faults;
}
