import type { EpisodeStep } from "../../../core/faults/episodes.ts";
import { random } from "../../../core/random.ts";
import { overlapMsOf } from "../../scheduler/failovers.ts";
import { takesOutLeader } from "../../targets.ts";
import { PAUSE } from "../catalog/steps.ts";
import {
  mustBeGentle,
  type Situation,
  spareMs,
  stepOf,
  unitMsOf,
  unseenOf,
} from "./select-episode.ts";

/** A partition comes first: the node keeps running, and its clients still reach it, while the others replace it. */
const FAULTS = ["partition", ...PAUSE, "kill"];
/** The number of other episodes for each outage. */
const OTHER_EPISODES = 3;

interface Progress {
  /** The numbers of outages and of other episodes so far. */
  readonly outages: number;
  readonly count: number;
  /** The expected duration of a restart. */
  readonly restartMs: number;
}

/**
 * The episode that takes out one node until the others have noticed: a leader until another node leads, and any other
 * node for longer than the failure detector takes. It comes first, because a run may have time for only one.
 * @returns null if no outage is due, or if it would take the time that missing faults need.
 */
export function outage(
  situation: Situation,
  { count, outages, restartMs }: Progress,
): EpisodeStep | null {
  const { detectionMs = 0, faults, outageTargets = [], rejoinMs = 0, seed } = situation;
  const target = outageTargets[outages % outageTargets.length] ?? "";
  const usable = FAULTS.flatMap((name) =>
    faults.filter((it) => it.name === name && it.targets.includes(target)),
  );
  const unseen = unseenOf(situation);
  const fault = usable.find((it) => unseen.includes(it)) ?? usable[outages % usable.length];
  if (fault === undefined) return null;
  const brief = stepOf(fault, { targets: [target], duration: [0.8, 1] }, random(seed, "failover"));
  const unitMs = unitMsOf(situation);
  const fullMs = Math.max(brief.duration * unitMs, outageMsOf(detectionMs));
  // The scheduler holds a fault on the leader until the failover.
  const step = takesOutLeader(target) ? brief : { ...brief, duration: fullMs / unitMs };
  const freeMs = spareMs(situation, [step]);
  if (outages === 0 && step === brief) return spareMs(situation, []) >= 0 ? step : null;
  if (outages === 0) return freeMs >= fullMs ? step : null;
  // A gentle episode would spare the leader, and end before any node notices.
  const replacesGentle = mustBeGentle(situation) && unseen.includes(fault);
  const isDue = detectionMs > 0 && (replacesGentle || count >= OTHER_EPISODES * outages);
  const pending = [...new Set([fault, ...unseen])].filter(({ deposes }) => deposes);
  const recoveryMs = pending.reduce((sum, it) => sum + rejoinMs + (it.isCrash ? restartMs : 0), 0);
  return isDue && freeMs >= fullMs + recoveryMs ? step : null;
}

/** How long a fault lasts so that nodes detect it, and then serve clients for a while. */
export function outageMsOf(detectionMs: number): number {
  return detectionMs + overlapMsOf(detectionMs);
}
