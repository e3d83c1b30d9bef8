// Decides between the usual episodes of a run and those that are due at intervals.

import { type Episode, type EpisodeStep, SAME_NODE } from "../../../core/faults/episodes.ts";
import { random } from "../../../core/random.ts";
import { hasTrait } from "../../faults/registry.ts";
import { TEMPLATES } from "../catalog.ts";
import { atRandom, draw, isPossible } from "../draw.ts";
import { outage } from "./outage.ts";
import { type CrashLimit, type Restarts, withinLimit } from "./restarts.ts";
import {
  episodeMsOf,
  type Situation,
  selectEpisode,
  spareMs,
  stepOf,
  unitMsOf,
} from "./select-episode.ts";
import { type Moments, workerCrash } from "./worker-crash.ts";

/** The numbers of episodes of each kind so far. */
export interface Counts {
  readonly usual: number;
  readonly outages: number;
  readonly workerCrashes: number;
  /** The number of usual episodes at which the next restart with lagging nodes is due. */
  readonly laggingAt: number;
}

interface Context extends Moments {
  readonly limit: CrashLimit;
  readonly restarts: Restarts;
  readonly hasServed: boolean;
  /** Even a slow run, which repeats no other fault, uses these for its workers and lagging nodes. */
  readonly allFaults: Situation["faults"];
}

/** The number of usual episodes between two restarts with lagging nodes. */
export const LAGGING_AFTER = 5;
const LAGGING = "all-restart-minority-lags";
export const OUTAGE = "a node is out until the others notice";

export function nextEpisode(
  situation: Situation,
  counts: Counts,
  context: Context,
): readonly [Episode, Partial<Counts>] {
  const { laggingAt, outages, usual, workerCrashes } = counts;
  const { allFaults, hasServed, limit, restarts } = context;
  const withAll = { ...situation, faults: allFaults };
  // With slow restarts, the crash of all nodes has the first claim on the time.
  const mayLag = limit === "unlimited" || (limit === "one-crash" && situation.hasCrashedAll);
  const fits = usual === 0 || (hasServed && spareMs(situation, []) >= episodeMsOf(situation));
  const lagging = mayLag && fits && usual >= laggingAt && laggingRestart(withAll, usual);
  if (lagging) return [lagging, { laggingAt: usual + LAGGING_AFTER }];
  // Until a restart has been measured, a server with a slow failure detector is assumed to restart slowly too.
  const restartMs = restarts.shortestMs ?? situation.detectionMs ?? 0;
  const step = outage(situation, { count: usual, outages, restartMs });
  if (step) return [{ name: OUTAGE, steps: [step] }, { outages: outages + 1 }];
  const crash = workerCrash(withAll, workerCrashes, context);
  if (crash)
    return [{ name: "busy workers crash", steps: [crash] }, { workerCrashes: workerCrashes + 1 }];
  const isAssumed = restarts.shortestMs === null && restartMs > 0;
  const selected = selectEpisode(situation, usual);
  const steps = withinLimit(selected.steps, isAssumed ? "one-node" : limit, situation);
  const name = steps === selected.steps ? selected.name : "one fault";
  const extra = (usual + outages) % 2 === 1 ? atRareLogLine(withAll, steps, limit, usual) : [];
  return [{ name, steps: [...steps, ...extra] }, { usual: usual + 1 }];
}

function laggingRestart({ faults, membersChange, replicas = {}, seed }: Situation, n: number) {
  const stream = random(seed, "lagging", n);
  const setting = stream
    .shuffle(Object.entries(membersChange ? {} : replicas))
    .map(([target, nodes]) => ({
      faults: faults.filter(({ targets }) => targets.includes(target)),
      replicas: stream.shuffle(nodes),
    }))
    .find((it) => isPossible(TEMPLATES[LAGGING], it));
  return setting && draw(LAGGING, TEMPLATES[LAGGING], setting, atRandom(stream));
}

/** One more fault, for the node that logs a rare line. It is short, because another fault is usually active too. */
function atRareLogLine(
  situation: Situation,
  steps: readonly EpisodeStep[],
  limit: CrashLimit,
  n: number,
): readonly EpisodeStep[] {
  const { faults, rejoinMs, seed, usesRareLogs } = situation;
  // Another fault during a slow restart would leave no majority.
  const isSlow = limit !== "unlimited";
  if (!usesRareLogs || (isSlow && steps.some((it) => hasTrait(it.fault, "isCrash")))) return [];
  const free = faults
    .filter(
      ({ deposes, isCrash, isLasting }) =>
        deposes && !isLasting && !(isCrash && (isSlow || rejoinMs)),
    )
    .filter(({ name }) => steps.every(({ fault }) => fault !== name));
  if (free.length === 0) return [];
  const stream = random(seed, "rare-log", n);
  const unit = Math.min(1, 1_000 / unitMsOf(situation));
  const times = { delay: [0, 0.05 * unit], duration: [0.2 * unit, 0.8 * unit] } as const;
  return [
    stepOf(stream.pick(free), { targets: [SAME_NODE], awaits: "rare-log", ...times }, stream),
  ];
}
