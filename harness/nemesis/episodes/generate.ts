// The grammar of generated episodes: each failure replaces the one before it, so the system has no time to repair any.

import { type Episode, PREVIOUS_NODE } from "../../core/faults/episodes.ts";
import { ANY_CRASH, ANY_TIME, PAUSE } from "./catalog.ts";
import { type Chooser, drawStep, isPossible, type Setting, type StepTemplate } from "./draw.ts";

export const GENERATED = "one failure after another";

// In each list, an entry that appears twice is twice as likely.

/** A partition has many shapes, and a restart takes as long as several failovers. */
const FAULTS = [
  ["partition"],
  ["partition"],
  ["partition"],
  ["partition"],
  PAUSE,
  PAUSE,
  ANY_CRASH,
] as const;
const AT_LEADER = { targets: [["leader", "leader-minority"], "one"] };
/** Only a fault on the leader forces the other nodes to act. */
const TARGETS = [...Array(6).fill(AT_LEADER), { targets: [PREVIOUS_NODE] }, {}];
/** Just after an election or the first write that follows it, few nodes know of either. */
const ENDS: readonly Partial<StepTemplate>[] = [
  { until: "failover", duration: [0.005, 1] },
  { until: [1, 1], duration: [0.005, 1] },
  { duration: ANY_TIME },
];
const MOST_STEPS = 8;

export function canGenerate(setting: Setting): boolean {
  return faultsOf(setting).length > 0;
}

export function generate(setting: Setting, chooser: Chooser): Episode {
  const { stream } = chooser;
  const length = stream.between(2, MOST_STEPS);
  const failures = Array.from({ length }).flatMap((_, at) => {
    const faults = stream.pick(faultsOf(setting));
    const anywhere = {
      faults,
      start: at === 0 ? "during" : "instead",
      ...stream.pick(ENDS),
    } as const;
    const aimed = { ...anywhere, ...(at === 0 ? AT_LEADER : stream.pick(TARGETS)) };
    return drawStep(
      GENERATED,
      isPossible({ steps: [aimed] }, setting) ? aimed : anywhere,
      setting,
      chooser,
    );
  });
  // Messages of one term then arrive in the next.
  const late = { faults: [["packet", "clog"]], duration: [length, 2 * length] } as const;
  const background = stream.chance(1, 4) ? drawStep("background", late, setting, chooser) : [];
  return { name: GENERATED, steps: [...background, ...failures] };
}

function faultsOf(setting: Setting) {
  return FAULTS.filter((faults) => isPossible({ steps: [{ faults }] }, setting));
}
