import type { Episode, Phase } from "../../core/faults/episodes.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { CATALOG } from "./catalog.ts";
import { GENERATED } from "./generate.ts";
import type { EpisodeSource } from "./interpreter.ts";

/** The first episode waits for this many writes, but not for long, because a workload may have few. */
const FIRST_WRITES = 5;
const START_NS = 8_000 * NS_PER_MS;
/** A chain that is cut short still has a second and a third failure. */
const LEAST_STEPS = 3;
const OVERRUN_MS = 500;

/** The episodes of a plan, each within the window of its phase. The phases must be in time order. */
export function inPhases(phases: readonly Phase[]): EpisodeSource {
  /** @param count the number of episodes that the phase `current` has started, the last one at `startNs`. */
  const from = (
    current: number,
    count: number,
    startNs: TimeNs,
    writes: number,
  ): EpisodeSource => ({
    next(nowNs, last) {
      const endedNs = Math.max(startNs, ...last.map(({ dueNs }) => dueNs));
      if (writes < FIRST_WRITES && nowNs < START_NS) return { kind: "wait", untilNs: START_NS };
      // A repeat that does not fit would take the time of the next phase.
      const due = phases.findIndex(({ endsRun, episodes: { length }, untilMs }, at) => {
        if (endsRun && at === current && count >= length) return false;
        const neededNs = at === current && count >= length ? endedNs - startNs : 0;
        return at >= current && length > 0 && nowNs + neededNs < untilMs * NS_PER_MS;
      });
      const at = isOwed(phases[current]?.episodes[count], phases[due]) ? current : due;
      const { episodes = [], fromMs = 0, untilMs = 0 } = phases[at] ?? {};
      const turn = at === current ? count : 0;
      const episode = episodes[turn % episodes.length];
      if (episode === undefined) return { kind: "done" };
      // An episode whose steps are all skipped takes no time.
      const untilNs = Math.max(Math.round(fromMs) * NS_PER_MS, startNs + NS_PER_MS);
      if (nowNs < untilNs) return { kind: "wait", untilNs };
      const [rest, spareMs] = [from(at, turn + 1, nowNs, writes), untilMs - fromMs];
      return { kind: "episode", episode, planned: [at, turn % episodes.length], spareMs, rest };
    },
    // A chain can end after any step, so it leaves the next phase its time.
    adjust(dueNs, steps, at, nowNs) {
      const { episodes = [] } = phases[current] ?? {};
      const isChained = episodes[(count - 1) % episodes.length]?.steps[at]?.start === "instead";
      const next = phases[current + 1];
      const isLate = next !== undefined && nowNs > (next.fromMs + OVERRUN_MS) * NS_PER_MS;
      return isChained && isLate && at >= LEAST_STEPS && steps[at]?.status === "due" ? null : dueNs;
    },
    observe(event) {
      const counts = writes < FIRST_WRITES && event.type === "ok" && isWrite(event);
      return counts ? from(current, count, startNs, writes + 1) : this;
    },
  });
  return from(0, 0, 0, 0);
}

/**
 * Whether an episode that is late may take the time of the phase that is due. A named episode may be the only try of its
 * kind, so it goes before generated ones. The basics go before all others, even if filling the tables took their time.
 */
function isOwed(late: Episode | undefined, due: Phase | undefined): boolean {
  // The plans of earlier releases have no ids.
  if (late === undefined || late.name === GENERATED.name || due === undefined) return false;
  const isBasic = Object.values(CATALOG.basics).some(({ name }) => name === late.name);
  return isBasic || due.episodes[0]?.name === GENERATED.name;
}
