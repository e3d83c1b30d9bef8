// Chooses the faults of each phase: the basics first, and then first tries, generated episodes and the themes.

import type { Episode, EpisodeStep, Phase } from "../../core/faults/episodes.ts";
import { isClientFault } from "../../core/faults/fault-types.ts";
import { CALL_EPISODES } from "../../nemesis/episodes/catalog/disk-calls.ts";
import { CATALOG, TEMPLATES, type Theme } from "../../nemesis/episodes/catalog.ts";
import {
  draw,
  type EpisodeTemplate,
  isPossible,
  type Setting,
} from "../../nemesis/episodes/draw.ts";
import { canGenerate, generate } from "../../nemesis/episodes/generate.ts";
import { MS_PER_WRITE, USUAL_FAILOVER_MS } from "../../nemesis/episodes/timing.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import type { Choices } from "./choices.ts";
import { itemsOf, operationsIn, TRIED, untriedIn } from "./untried.ts";

/** The cluster of a run, and what the hunt has learned about the system. */
export interface Situation extends Setting {
  readonly nodeCount: number;
  readonly failoverMs: number;
  readonly restartMs: number;
  readonly rejoinMs: number;
  /** Whether what has never been tried comes before the basics. */
  readonly isUntriedFirst?: boolean;
  /** Repeats an episode that reached something new. Null if there is none. */
  readonly vary: ((choices: Choices) => Drawn) | null;
}

export interface Drawn {
  readonly episode: Episode;
  readonly needsBurst: boolean;
}

/** A part of a run with its own faults and load. */
export interface PlannedPhase extends Phase {
  readonly theme: string;
  readonly needsBurst: boolean;
  readonly workloads: readonly string[];
  /** Those that led to each episode. */
  readonly choices: readonly Choices[];
}

export const PHASE_MS = 5_000;
/** Estimates are rough, so this many generated episodes wait for any time that a phase has left. */
const SPARE_EPISODES = 4;
/** More maintenance operations than these get no more time, so that faults keep most of it. */
const MOST_OPERATIONS = 5;

export type Kind = Exclude<Theme, "basics"> | "generated" | "no fault" | "untried" | "variations";
export const THEMES = [
  ...Object.keys(CATALOG).filter((it) => it !== "basics"),
  "variations",
] as readonly Kind[];
/** Only a simulated hunt can afford the other themes. Faults starve the load that a race needs, so one theme has none. */
const REAL_THEMES: readonly Kind[] = [
  ...THEMES.filter(
    (it) => it !== "every I/O site" && it !== "bare majorities" && !(it in CALL_EPISODES),
  ),
  "no fault",
];

/** @param workload the run's main workload. */
export function choosePhase(at: Situation, workload: string, choices: Choices) {
  if (at.isUntriedFirst && canUse("untried", at, choices))
    return filled("untried", at, choices, PHASE_MS, (own, n) => episodeOf("untried", n, at, own));
  const basics = possibleIn("basics", at).filter(
    ({ name }) => choices.countOf("basics", name) <= 0,
  );
  if (basics.length > 0)
    return filled("basics", at, choices, Infinity, (own, n) => {
      const basic = basics[n];
      return basic && drawn(own.pick("basics", [basic.name]), basic.template, at, own);
    });
  const retries = dueRetries(at, workload, choices);
  if (retries.length > 0)
    return filled("retries", at, choices, Infinity, (own, n) => retries[n]?.(own));
  const topic = `theme with ${at.nodeCount}`;
  const themes = REAL_THEMES.filter((it) => canUse(it, at, choices));
  const open = (["untried", "generated"] as const).filter((it) => canUse(it, at, choices));
  // Each maintenance operation counts as a theme, because a race hits only some of its runs.
  const turnsOf = (theme: Kind): number =>
    theme === "maintenance" ? Math.min(MOST_OPERATIONS, operationsIn(at).length) : 1;
  // First tries and generated episodes always reach new states, so each gets as much time as all themes.
  const kind = choices.pick(topic, [...open, ...themes], (it) =>
    themes.includes(it) ? turnsOf(it) : REAL_THEMES.length,
  );
  const phase = filled(kind, at, choices, PHASE_MS, (own, n) => episodeOf(kind, n, at, own));
  choices.add(topic, kind, phase.lengthMs / PHASE_MS - 1);
  return phase;
}

/**
 * A client fault tests only the requests that it meets, and costs no recovery, so each workload gets all of them early.
 * @returns a function that draws the episode, for each fault that the workload has not had.
 */
export function dueRetries(at: Situation, workload: string, choices: Choices) {
  const topic = `retries of ${workload}`;
  return at.faults
    .filter(({ name }) => isClientFault(name) && choices.countOf(topic, name) <= 0)
    .map((fault) => (own: Choices): Drawn => {
      const faults = [own.pickNamed(topic, [fault], () => 1)];
      return drawn("client-retries", TEMPLATES["client-retries"], { ...at, faults }, own);
    });
}

export function canUse(kind: Kind, at: Situation, choices: Choices): boolean {
  if (kind === "untried") return untriedIn(at, at.nodeCount, choices).length > 0;
  if (kind === "no fault") return true;
  if (kind === "variations") return at.vary !== null;
  if (kind === "generated") return at.nodeCount > 1 && canGenerate(at);
  return possibleIn(kind, at).length > 0;
}

export function episodeOf(
  kind: Kind,
  n: number,
  at: Situation,
  choices: Choices,
): Drawn | undefined {
  if (kind === "no fault") return undefined;
  if (kind === "untried") {
    const [trial] = choices.stream.shuffle(untriedIn(at, at.nodeCount, choices));
    return trial && drawn(trial.id, TEMPLATES[trial.id], { ...at, faults: trial.faults }, choices);
  }
  if (kind === "variations") return n === 0 ? at.vary?.(choices) : undefined;
  if (kind === "generated") return { episode: generate(at, choices), needsBurst: false };
  const { name, template } = choices.pickNamed(
    `${kind} with ${at.nodeCount}`,
    possibleIn(kind, at),
    () => 1,
  );
  return drawn(name, template, at, choices);
}

/** Choices count each template under its `name`, which is the episode's id. */
export function possibleIn(theme: Theme, at: Situation) {
  if (at.nodeCount === 1 && (theme === "stale leaders" || theme === "late messages")) return [];
  const all = Object.entries<EpisodeTemplate>(CATALOG[theme]);
  return all.flatMap(([id, template]) => (isPossible(template, at) ? { name: id, template } : []));
}

export function drawn(
  id: string,
  template: EpisodeTemplate,
  at: Situation,
  choices: Choices,
): Drawn {
  return { episode: draw(id, template, at, choices), needsBurst: template.needsBurst === true };
}

/** Adds episodes until they should take `wantedMs`. */
function filled(
  theme: string,
  at: Situation,
  parent: Choices,
  wantedMs: number,
  next: (choices: Choices, n: number) => Drawn | undefined,
) {
  const all: (Drawn & { readonly choices: Choices })[] = [];
  let totalMs = 0;
  while (totalMs < wantedMs) {
    const choices = parent.fork();
    const one = next(choices, all.length);
    if (one === undefined) break;
    for (const item of itemsOf(one.episode, at.nodeCount).keys()) choices.pick(TRIED, [item]);
    all.push({ ...one, choices });
    totalMs += estimatedMs(one.episode, at);
  }
  // With slow failovers, a spare episode would take the whole next phase.
  const hasSpares =
    all.length > 0 &&
    theme !== "maintenance" &&
    at.failoverMs <= USUAL_FAILOVER_MS &&
    canUse("generated", at, parent);
  for (let n = 0; hasSpares && n < SPARE_EPISODES; n++) {
    const choices = parent.fork();
    all.push({ episode: generate(at, choices), needsBurst: false, choices });
  }
  return {
    theme,
    lengthMs: Math.round(Math.max(PHASE_MS, totalMs)),
    episodes: all.map((it) => it.episode),
    choices: all.map((it) => it.choices),
    needsBurst: all.some((it) => it.needsBurst),
  };
}

/** Includes the time until all nodes are back. */
export function estimatedMs(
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
