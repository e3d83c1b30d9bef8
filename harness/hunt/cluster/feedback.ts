// Keeps the episodes that reached something new, and varies them.

import {
  type EpisodeStep,
  type Phase,
  PREVIOUS_NODE,
  SAME_NODE,
} from "../../core/faults/episodes.ts";
import type { IoSite } from "../../core/faults/io-sites.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { ANY_CRASH } from "../../nemesis/episodes/catalog/steps.ts";
import { drawStep, type Setting } from "../../nemesis/episodes/draw.ts";
import type { Observation } from "./observe.ts";
import { needsBurst, type PlannedPhase, type Situation } from "./phases.ts";
import type { KeptEpisode, Knowledge } from "./store.ts";
import { itemsOf, TRIED } from "./untried.ts";

/** These keep the store small, however many nights it lasts. */
const MOST = { behaviors: 20_000, kept: 100, reached: 20, sites: 200, steps: 8 } as const;
/** An assertion marks a state that the system's authors think is hard to reach. */
const ASSERTION_WEIGHT = 10;
const LOG = "log: ";

/** The faults that took effect in a phase. */
export function faultsIn(
  { fromMs, untilMs }: Omit<Phase, "episodes">,
  { faults }: Observation,
): readonly string[] {
  return faults.filter(({ atMs }) => fromMs <= atMs && atMs < untilMs).map(({ fault }) => fault);
}

/** @returns the times at which the run reached something new, in order. */
export function learnFrom(
  knowledge: Knowledge,
  { phases, plan }: { readonly phases: readonly PlannedPhase[]; readonly plan: Plan },
  observation: Observation,
): readonly number[] {
  const { behaviors } = knowledge;
  const nodeCount = plan.nodes.length;
  const seen = observation.behaviors.map(({ atMs, kind, text }) => ({
    atMs,
    name: `${kind}: ${text}`,
  }));
  const room = Math.max(0, MOST.behaviors - Object.keys(behaviors).length);
  const fresh = seen.filter(({ name }) => !(name in behaviors)).slice(0, room);
  for (const { name } of seen) if (name in behaviors) behaviors[name] = 1 + (behaviors[name] ?? 0);
  for (const { name } of fresh) behaviors[name] = 1;
  for (const [phase, { choices, episodes, ...window }] of phases.entries())
    for (const [position, episode] of episodes.entries()) {
      const at = observation.episodes.findIndex(
        (it) => it.phase === phase && it.position === position,
      );
      const fromMs = observation.episodes[at]?.atMs;
      // If the last episode is long and began late in its phase, the run probably ended before it did.
      const isCutOff =
        (needsBurst(episode) || episode.steps.length > 1) &&
        at === observation.episodes.length - 1 &&
        2 * (fromMs ?? 0) > window.fromMs + window.untilMs;
      if (fromMs === undefined || isCutOff) {
        choices[position]?.retry(1);
        continue;
      }
      const untilMs = observation.episodes[at + 1]?.atMs ?? observation.workMs;
      const effective = faultsIn({ fromMs, untilMs }, observation);
      // A failed try still counts a little, or a fault that never works would take every turn.
      for (const [item, fault] of itemsOf(episode, nodeCount))
        if (!effective.includes(fault)) choices[position]?.add(TRIED, item, -0.75);
      const reached = fresh.flatMap(({ atMs, name }) =>
        fromMs <= atMs && atMs < untilMs ? name : [],
      );
      if (effective.length > 0 && reached.length > 0)
        knowledge.kept.push({
          episode,
          needsBurst: needsBurst(episode),
          nodeCount,
          reached: reached.slice(0, MOST.reached),
          variations: 0,
        });
    }
  knowledge.kept = byPromise(knowledge).slice(0, MOST.kept);
  knowledge.sites[nodeCount] = mergedSites(knowledge.sites[nodeCount] ?? [], observation.sites);
  knowledge.runs++;
  return fresh.map(({ atMs }) => atMs).sort((a, b) => a - b);
}

/** Repeats the most promising kept episode with one more crash: at its new log line, or else right after it. */
export function variation(
  knowledge: Knowledge,
  setting: Setting,
  nodeCount: number,
): Situation["vary"] {
  const kept = byPromise(knowledge).find(
    (it) => it.nodeCount === nodeCount && it.episode.steps.every((step) => fits(step, setting)),
  );
  if (kept === undefined) return null;
  return (choices) => {
    kept.variations++;
    const triggers = kept.reached.flatMap((name) =>
      (knowledge.behaviors[name] ?? 0) <= kept.variations ? triggerFor(name) : [],
    );
    const { stream } = choices;
    const awaits = triggers.length > 0 && stream.chance(2, 3) && stream.pick(triggers);
    const moment = awaits ? { targets: [SAME_NODE], awaits } : ({ start: "after" } as const);
    const crash = drawStep("variation", { faults: ANY_CRASH, ...moment }, setting, choices);
    const steps = [...kept.episode.steps.slice(0, MOST.steps), ...crash];
    return { ...kept.episode, steps };
  };
}

/** The user may have changed the faults or the roles since the episode was kept. */
function fits(
  { fault: name, options, target }: EpisodeStep,
  { faults, replicas = [], targetsOf }: Setting,
): boolean {
  const fault = faults.find((it) => it.name === name);
  if (options?.operation && !fault?.operations?.includes(options.operation)) return false;
  const known = fault ? [SAME_NODE, PREVIOUS_NODE, ...replicas, ...(targetsOf?.(fault) ?? [])] : [];
  return [target].flat().every((it) => known.includes(it));
}

/** An episode is promising while few other runs have reached its behaviors, and until it has been varied a few times. */
function byPromise({ behaviors, kept }: Knowledge): KeptEpisode[] {
  const rarityOf = (name: string) =>
    (name.startsWith("assertion: ") ? ASSERTION_WEIGHT : 1) / (behaviors[name] ?? 1) ** 2;
  const promiseOf = ({ reached, variations }: KeptEpisode): number =>
    reached.reduce((sum, name) => sum + rarityOf(name), 0) / 4 ** variations;
  return kept.toSorted((a, b) => promiseOf(b) - promiseOf(a));
}

/** The longest phrase of a log template. It has no character that a pattern would have to escape. */
function triggerFor(behavior: string): readonly string[] {
  if (!behavior.startsWith(LOG)) return [];
  const phrases = behavior.slice(LOG.length).match(/[a-z][a-z _-]{8,}[a-z]/gi) ?? [];
  return phrases
    .toSorted((a, b) => b.length - a.length)
    .slice(0, 1)
    .map((it) => `/${it}/`);
}

/** The counts of earlier runs fade, so that no fault waits for a call that was made once, or on a file with a random name. */
function mergedSites(earlier: readonly IoSite[], latest: readonly IoSite[]): IoSite[] {
  const faded = (it: IoSite, now?: IoSite): IoSite => {
    const count = (phase: keyof IoSite["calls"]): number =>
      Math.max(now?.calls[phase] ?? 0, Math.floor(it.calls[phase] / 2));
    return {
      ...it,
      ...now,
      calls: {
        firstStart: count("firstStart"),
        restart: count("restart"),
        running: count("running"),
      },
    };
  };
  const merged = new Map(latest.map((it) => [it.call + it.file, it]));
  for (const it of earlier) merged.set(it.call + it.file, faded(it, merged.get(it.call + it.file)));
  return [...merged.values()]
    .filter((it) => Object.values(it.calls).some(Boolean))
    .slice(0, MOST.sites);
}
