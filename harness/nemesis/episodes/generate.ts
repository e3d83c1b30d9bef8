// The grammar of generated episodes: each failure replaces the one before it, so the system has no time to repair any.

import { type Episode, PREVIOUS_NODE } from "../../core/faults/episodes.ts";
import { ANY_TIME, PAUSE } from "./catalog/steps.ts";
import { type Chooser, drawStep, isPossible, type Setting, type StepTemplate } from "./draw.ts";

export const GENERATED = { id: "failure-chain", name: "one failure after another" } as const;

/** A partition has many shapes, and a restart takes as long as several failovers. Repeated entries are more likely. */
const FAULTS = [
  ["partition"],
  ["partition"],
  ["partition"],
  ["partition"],
  PAUSE,
  PAUSE,
  // A graceful stop gives the system time for its repairs.
  [["kill", "power-loss"], "terminate"],
] as const;
const LEADER = [["leader", "leader-minority"], "one"];
/** Just after an election or the first write that follows it, few nodes know of either. */
const FAILOVERS: readonly Partial<StepTemplate>[] = [
  { targets: LEADER, until: "failover", duration: [0.005, 1] },
  { targets: LEADER, until: [1, 1], duration: [0.005, 1] },
];
/** Only a lasting fault on the leader forces the other nodes to act, so one step in five is of another kind. */
const OTHERS: typeof FAILOVERS = [{ targets: LEADER }, { targets: [PREVIOUS_NODE] }, {}];
const MOST_STEPS = 10;
/** An isolated leader goes on taking requests, so each such step leaves one more node with a history of its own. */
const DEPOSE_AT_ONCE = { faults: ["partition"], targets: LEADER, until: "failover" } as const;
const MOST_AT_ONCE = 4;

export function canGenerate(setting: Setting): boolean {
  return faultsOf(setting).length > 0;
}

export function generate(setting: Setting, chooser: Chooser): Episode {
  const { stream } = chooser;
  // With independent steps, one slow step in a chain usually lets the system repair all earlier ones.
  const isHasty = isPossible({ steps: [DEPOSE_AT_ONCE] }, setting) && stream.chance(1, 2);
  const length = stream.between(2, isHasty ? MOST_AT_ONCE : MOST_STEPS);
  let previous: (typeof FAULTS)[number] | undefined;
  const failures = Array.from({ length }).flatMap((_, at) => {
    const start = at === 0 ? "during" : "instead";
    if (isHasty) {
      // The last leader gets the time to act on what it knows.
      const end = at === length - 1 && FAILOVERS[1];
      return drawStep(GENERATED.id, { ...DEPOSE_AT_ONCE, ...end, start }, setting, chooser);
    }
    // Only a partition can replace its own type without a gap.
    const others = faultsOf(setting).filter((it) => it !== previous || it[0] === "partition");
    const faults = stream.pick(others.length > 0 ? others : faultsOf(setting));
    previous = faults;
    const common = { faults, start } as const;
    const anywhere = { ...common, duration: ANY_TIME };
    // The first failover of a run sets the pace of all later steps.
    const kinds = at === 0 ? FAILOVERS.slice(0, 1) : stream.chance(1, 5) ? OTHERS : FAILOVERS;
    const aimed = {
      ...anywhere,
      ...stream.pick(kinds),
    };
    return drawStep(
      GENERATED.id,
      isPossible({ steps: [aimed] }, setting) ? aimed : anywhere,
      setting,
      chooser,
    );
  });
  // Messages of one term then arrive in the next.
  const late = { faults: [["packet", "clog"]], duration: [length, 2 * length] } as const;
  const background = stream.chance(1, 4) ? drawStep("background", late, setting, chooser) : [];
  return { ...GENERATED, steps: [...background, ...failures] };
}

function faultsOf(setting: Setting) {
  return FAULTS.filter((faults) => isPossible({ steps: [{ faults }] }, setting));
}
