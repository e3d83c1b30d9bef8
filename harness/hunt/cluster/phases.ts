// Draws the episodes of a kind of run: by number for the simulator, and by time for a phase on real nodes.

import type { Episode, EpisodeStep, Phase } from "../../core/faults/episodes.ts";
import { isClientFault } from "../../core/faults/fault-types.ts";
import { CALL_EPISODES } from "../../nemesis/episodes/catalog/disk-calls.ts";
import { CATALOG, type EpisodeId, TEMPLATES, type Theme } from "../../nemesis/episodes/catalog.ts";
import {
  draw,
  type EpisodeTemplate,
  isPossible,
  type Setting,
} from "../../nemesis/episodes/draw.ts";
import {
  canGenerate,
  canInterruptElections,
  generate,
  interruptElections,
} from "../../nemesis/episodes/generate.ts";
import { MS_PER_WRITE, USUAL_FAILOVER_MS } from "../../nemesis/episodes/timing.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import type { Choices } from "./choices.ts";
import type { RunKind, Source } from "./kinds.ts";
import { itemsOf, TRIED, untriedIn } from "./untried.ts";

/** The cluster of a run, and what the hunt has learned about the system. */
export interface Situation extends Setting {
  /** Null while it is not chosen. */
  readonly mainWorkload: string | null;
  readonly nodeCount: number;
  readonly failoverMs: number;
  readonly restartMs: number;
  readonly rejoinMs: number;
  /** Repeats an episode that reached something new. Null if there is none. */
  readonly vary: Drawing | null;
}

/** A part of a run with its own faults and load. */
export interface PlannedPhase extends Phase {
  /** The kind of a simulated run, or the source of a phase on real nodes. */
  readonly theme: string;
  readonly workloads: readonly string[];
  /** Those that led to each episode. */
  readonly choices: readonly Choices[];
}

export interface Chosen {
  readonly episode: Episode;
  readonly choices: Choices;
}

type Drawing = (choices: Choices) => Episode | undefined;

export const PHASE_MS = 5_000;
/** Estimates are rough, so this many chains wait for any time that a phase has left. */
const SPARE_EPISODES = 4;
/** Real faults are too slow or too coarse for these. */
const ONLY_SIMULATED: readonly string[] = [
  ...Object.keys({ ...CALL_EPISODES, ...CATALOG["bare majorities"], ...CATALOG["brief events"] }),
  ...["bare majorities", "every I/O site", "interrupted elections"],
];
const ONLY_IN_CLUSTERS: readonly Source[] = ["chains", "stale leaders", "late messages"];
/** Most replicated systems have quorums, transfers and snapshots. In virtual time, their tests are cheap enough to be basics. */
const SIMULATED_BASICS: readonly EpisodeId[] = [
  "leader-isolated",
  "leader-paused",
  "leader-resumes-isolated",
  "catch-up-from-snapshot",
  "leader-killed",
  "laggard-needed-for-election",
  "transfer-to-failed-node",
  "all-restart",
];

/** Empty if the kind is not possible now. */
export function sourcesOf(
  { mainEpisode, sources }: RunKind,
  at: Situation,
  choices: Choices,
): readonly Source[] {
  if (mainEpisode && !drawingOf(mainEpisode, at, choices)) return [];
  return (Object.keys(sources) as Source[]).filter((it) => drawingOf(it, at, choices));
}

export function nextSource(kind: RunKind, at: Situation, choices: Choices): Source {
  const sources = sourcesOf(kind, at, choices);
  if (sources.length === 0) return "no fault";
  return choices.pick(`source of ${kind.name}`, sources, (it) => kind.sources[it] ?? 0);
}

/**
 * Empty if the source has no more episodes.
 * @param choices must be the episode's own.
 * @param avoidsRestarts whether crashes are left out, where another fault can take their place.
 */
export function nextEpisode(
  source: Source,
  at: Situation,
  choices: Choices,
  avoidsRestarts = false,
): readonly Chosen[] {
  const episode = drawingOf(source, at, choices, avoidsRestarts)?.(choices);
  if (episode === undefined) return [];
  for (const item of itemsOf(episode, at.nodeCount).keys()) choices.pick(TRIED, [item]);
  return [{ episode, choices }];
}

/** The episodes of a phase on real nodes, and how long they should take. */
export function timedEpisodes(source: Source, at: Situation, choices: Choices) {
  const wantedMs = source === "basics" || source === "untried retries" ? Infinity : PHASE_MS;
  const all: Chosen[] = [];
  while (estimatedMs(all, at) < wantedMs) {
    const [next] = nextEpisode(source, at, choices.fork());
    if (next === undefined) break;
    all.push(next);
  }
  const lengthMs = Math.round(Math.max(PHASE_MS, estimatedMs(all, at)));
  // With slow failovers, a spare episode would take the whole next phase.
  if (all.length > 0 && source !== "maintenance" && at.failoverMs <= USUAL_FAILOVER_MS)
    for (let n = 0; n < SPARE_EPISODES; n++) all.push(...nextEpisode("chains", at, choices.fork()));
  return { all, lengthMs };
}

/** Null if the source is not possible, or has run out. */
function drawingOf(
  source: Source,
  at: Situation,
  counts: Choices,
  avoidsRestarts = false,
): Drawing | null {
  if (!at.isSimulated && ONLY_SIMULATED.includes(source)) return null;
  if (at.nodeCount === 1 && ONLY_IN_CLUSTERS.includes(source)) return null;
  if (at.keepsPower && source === "torn writes") return null;
  const named = (id: EpisodeId, own: Choices, setting: Setting = at): Episode =>
    draw(id, avoidsRestarts ? withFewerRestarts(TEMPLATES[id]) : TEMPLATES[id], setting, own);
  switch (source) {
    case "no fault":
      return () => undefined;
    case "variations":
      return at.vary;
    case "chains": {
      const gentle = { ...at, faults: at.faults.filter((it) => !restarts(it.name)) };
      const setting = avoidsRestarts && canGenerate(gentle) ? gentle : at;
      return canGenerate(setting) ? (own) => generate(setting, own) : null;
    }
    case "interrupted elections":
      return canInterruptElections(at) ? (own) => interruptElections(at, own) : null;
    case "basics": {
      const ids = at.isSimulated ? SIMULATED_BASICS : idsOf(source);
      const id = ids.find((it) => counts.countOf(source, it) <= 0 && isPossible(TEMPLATES[it], at));
      return id ? (own) => named(own.pick(source, [id]), own) : null;
    }
    case "untried": {
      const trials = untriedIn(at, at.nodeCount, counts);
      if (trials.length === 0) return null;
      return (own) => {
        const { faults, id } = own.stream.pick(trials);
        return named(id, own, { ...at, faults });
      };
    }
    case "untried retries": {
      // A client fault tests only the requests that it meets, so each workload gets all of them.
      const topic = `retries of ${at.mainWorkload}`;
      const fault = at.faults.find(
        ({ name }) => isClientFault(name) && counts.countOf(topic, name) <= 0,
      );
      if (fault === undefined || at.mainWorkload === null) return null;
      return (own) =>
        named("client-retries", own, { ...at, faults: [own.pickNamed(topic, [fault], () => 1)] });
    }
    default: {
      const ids = idsOf(source).filter((it) => isPossible(TEMPLATES[it], at));
      const topic = `${source} with ${at.nodeCount}`;
      return ids.length > 0 ? (own) => named(own.pick(topic, ids), own) : null;
    }
  }
}

/** Leaves out the optional restarts, and those for which the template likes another fault as well. */
function withFewerRestarts(template: EpisodeTemplate): EpisodeTemplate {
  const steps = template.steps.flatMap((step) => {
    const others = [step.faults[0] ?? []].flat().filter((it) => !restarts(it));
    if (others.length > 0) return { ...step, faults: [others, ...step.faults] };
    return step.use === "half of the time" ? [] : step;
  });
  return { ...template, steps };
}

function restarts(fault: string): boolean {
  return hasTrait(fault, "isCrash") || fault === "terminate";
}

function idsOf(source: Theme | EpisodeId): readonly EpisodeId[] {
  return (source in CATALOG ? Object.keys(CATALOG[source as Theme]) : [source]) as EpisodeId[];
}

export function needsBurst({ id }: Episode): boolean {
  return TEMPLATES[id as EpisodeId]?.needsBurst === true;
}

export function estimatedMs(all: readonly Chosen[], at: Situation): number {
  return all.reduce((sum, it) => sum + episodeMs(it.episode, at), 0);
}

/** Includes the time until all nodes are back. */
function episodeMs(
  { steps, unitMs }: Episode,
  { failoverMs, rejoinMs, restartMs }: Situation,
): number {
  const msOf = ({ delay, duration, fault, options, until }: EpisodeStep): number => {
    const isRestarted =
      hasTrait(fault, "isCrash") || fault === "disk-error" || fault === "disk-full";
    const restarts = Number(isRestarted) + (options?.during ? 1.5 : 0);
    const eventMs = until ? Math.max(failoverMs, MS_PER_WRITE * (Number(until) || 0)) : 0;
    return (delay + duration) * (unitMs ?? failoverMs) + eventMs + restarts * restartMs;
  };
  const isBeside = (it: EpisodeStep) =>
    it.start === "with" && (it !== steps[0] || steps[1]?.start === "during");
  const inTurnMs = steps.reduce((sum, it) => sum + (isBeside(it) ? 0 : msOf(it)), 0);
  const restMs = steps.every((it) => isClientFault(it.fault) || it.fault === "maintenance")
    ? 0
    : rejoinMs;
  return Math.max(inTurnMs, ...steps.map(msOf)) + Math.min(failoverMs, 1_000) + restMs;
}
