// Chooses the episodes of a simulated run. Waiting is free there, so they follow each other in one phase, and the search
// divides counted work instead of time. The unit of *cost* is about the CPU time of one failover.

import type { EpisodeStep } from "../../core/faults/episodes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { CATALOG, type EpisodeId, TEMPLATES } from "../../nemesis/episodes/catalog.ts";
import { isPossible } from "../../nemesis/episodes/draw.ts";
import { canInterruptElections, interruptElections } from "../../nemesis/episodes/generate.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import type { Choices } from "./choices.ts";
import type { CostProfile } from "./cost-profiles.ts";
import {
  canUse,
  type Drawn,
  drawn,
  dueRetries,
  episodeOf,
  estimatedMs,
  type Kind,
  type PlannedPhase,
  type Situation,
  THEMES,
} from "./phases.ts";
import { itemsOf, TRIED } from "./untried.ts";
import { awaitedWrites, withAffordableLag, withLongLag } from "./virtual-load.ts";

export interface VirtualRun {
  readonly choices: Choices;
  /** Is asked for each episode. */
  readonly situationOf: (isLast: boolean) => Situation;
  /** How many runs this hunt has planned before. */
  readonly number: number;
  readonly profile: CostProfile;
  readonly mainWorkload: string;
  /** Whether the cluster has its usual size and its stress values. */
  readonly isUsual: boolean;
  /** The user's `--run-time`. */
  readonly runMs: number | null;
}

/** The first runs are short, because a failure shows only at the end of its run. */
const RUN_COST = { first: 35, growth: 10, most: 110, last: 8 } as const;
const COST = { burst: 3, perWrite: 1 / 100 } as const;
/** This share of the generated episodes interrupts elections. The others change the leader more often for the same cost. */
const INTERRUPTED_SHARE = 1 / 4;
/** A tour of the I/O sites starts again in each run, so a short one would repeat more sites than it reaches. */
const TOUR_EPISODES = { singleNodeSystem: 40, other: 10 } as const;
/** In a cluster, a tour costs as much as an early run. */
const FIRST_TOUR_RUN = 8;
const DISK_ERRORS: readonly Kind[] = ["disk errors", "failed reads"];
/** Other nodes repair most of what a disk error does, so a cluster gives such errors less work than the other parts. */
const DISK_ERROR_WEIGHT = 1 / 6;
/** A long lag costs about as much as a run. One run in `every` of each main workload has one. */
const LONG_LAG_RUNS = { every: 4, shareOfOthers: 1 / 3 } as const;
/** Earlier runs get neither the additional elections nor the retries, and so stay short. */
const FIRST_FULL_RUN = 2;
/** The run ends with its last episode, so this only bounds episodes that take far longer than expected. */
const WINDOW = { factor: 4, extraMs: 30_000 } as const;
/** Every node must then recover from its own disk what the other basics did to it. */
const LAST_BASIC = "all-restart";
/** Most replicated systems have quorums, snapshots and transfers. In virtual time, their tests are cheap enough to be basics. */
const BASICS: readonly EpisodeId[] = [
  ...(Object.keys(CATALOG.basics) as EpisodeId[]).filter((it) => it !== LAST_BASIC),
  "laggard-needed-for-election",
  "catch-up-from-snapshot",
  "transfer-to-failed-node",
  LAST_BASIC,
];
/** A read must win a race with the old leader's timer, and a snapshot must cover the right change. */
const REPEATED_BASICS: readonly EpisodeId[] = ["leader-resumes-isolated", "catch-up-from-snapshot"];

type Chosen = Drawn & { readonly choices: Choices };

/** A first run that has any of the basics has nothing else. */
export function virtualPhase(run: VirtualRun): PlannedPhase {
  const { number, profile, runMs, situationOf } = run;
  const { first, growth, last, most } = RUN_COST;
  const at = situationOf(false);
  const all = at.isUntriedFirst ? [] : basics(at, run);
  const totalMs = (): number => all.reduce((sum, it) => sum + estimatedMs(it.episode, at), 0);
  const lag = all.length === 0 && runMs === null ? longLag(at, run) : [];
  const factor = profile.runLength[at.nodeCount === 1 && !run.isUsual ? "alone" : "usual"];
  const usual = Math.min(most, (first + growth * number) * factor);
  if (runMs === null) all.push(...laggardElections(at, run), ...retries(at, run));
  const wanted = lag.length > 0 ? LONG_LAG_RUNS.shareOfOthers * usual : usual;
  for (
    let left = all.length > 0 && number === 0 ? 0 : wanted;
    runMs === null ? left > 0 : totalMs() < runMs;
  ) {
    const { chosen, cost } = nextEpisodes(situationOf(left < last && lag.length === 0), run);
    if (chosen.length === 0) break;
    all.push(...chosen);
    left -= cost;
  }
  // Each restart after a long lag would replay its writes, and a power loss can leave a node down.
  if (lag.length > 0) all.push(...lag);
  else if (number > 0 && runMs === null) all.push(...lastPowerLoss(situationOf(true), run));
  return {
    theme: "mixed",
    fromMs: 0,
    untilMs: runMs ?? Math.round(WINDOW.factor * totalMs() + WINDOW.extraMs),
    ...(runMs === null && all.length > 0 && { endsRun: true }),
    episodes: all.map((it) => it.episode),
    choices: all.map((it) => it.choices),
    needsBurst: false,
    workloads: [],
  };
}

function basics(at: Situation, { choices, number, profile }: VirtualRun): Chosen[] {
  const repeated = number === 1 && profile.repeatsBasics ? REPEATED_BASICS : [];
  return BASICS.flatMap((id) => ifPossible(id, at))
    .filter(({ name }) => choices.countOf("basics", name) <= Number(repeated.includes(name)))
    .flatMap(({ name, template }) => {
      // A restart would repair what a snapshot did wrong in memory, before the replicas are compared.
      const isSnapshot = name === "catch-up-from-snapshot";
      const setting = profile.crashShare < 1 || isSnapshot ? avoidingCrashes(name, at) : at;
      const chosen = counted(at, choices, (own) =>
        drawn(own.pick("basics", [name]), template, setting, own),
      );
      const seconds = isSnapshot ? profile.firstLagSeconds : null;
      return seconds === null ? chosen : chosen.map((it) => withLagOf(seconds, it));
    });
}

function withLagOf(seconds: number, { episode, ...rest }: Chosen): Chosen {
  const steps = episode.steps.map((it, n) => (n === 0 ? { ...it, duration: seconds } : it));
  return { ...rest, episode: { ...episode, steps } };
}

/** The audit after such an episode need not restart the nodes again. */
export function endsWithRestart({ phases }: Plan): boolean {
  return phases?.at(-1)?.endsRun === true && phases.at(-1)?.episodes.at(-1)?.id === LAST_BASIC;
}

function ifPossible(name: EpisodeId, at: Situation) {
  return isPossible(TEMPLATES[name], at) ? [{ name, template: TEMPLATES[name] }] : [];
}

/** Looks for an acknowledgment before a sync. Each try tests one node in one role, so most runs have one. */
function lastPowerLoss(at: Situation, { choices, profile }: VirtualRun): Chosen[] {
  if (at.faults.every((it) => it.name !== "power-loss")) return [];
  // Two majorities of an even size share two nodes.
  const count = at.nodeCount % 2 === 1 ? profile.lastPowerLosses : 1;
  return triesOf("shared-node-loses-power", count, at, choices);
}

function laggardElections(at: Situation, run: VirtualRun): Chosen[] {
  if (!run.isUsual || run.number < FIRST_FULL_RUN) return [];
  return triesOf("laggard-needed-for-election", run.profile.laggardElections, at, run.choices);
}

function retries(at: Situation, { choices, mainWorkload, number }: VirtualRun): Chosen[] {
  if (number < FIRST_FULL_RUN) return [];
  return dueRetries(at, mainWorkload, choices).flatMap((draw) => counted(at, choices, draw));
}

function triesOf(id: EpisodeId, length: number, at: Situation, parent: Choices): Chosen[] {
  return Array.from({ length })
    .flatMap(() => ifPossible(id, at))
    .flatMap(({ template }) => counted(at, parent, (own) => drawn(id, template, at, own)));
}

/** The node does not crash, so its snapshot must replace what it has in memory, under clients that are still connected. */
function longLag(at: Situation, run: VirtualRun): Chosen[] {
  const { choices, isUsual, mainWorkload, number, profile } = run;
  const { every } = LONG_LAG_RUNS;
  if (!isUsual || number < profile.firstLongLagRun) return [];
  const own = choices.fork();
  const topic = "run that suits a long lag";
  if (Math.ceil(own.countOf(topic, own.pick(topic, [mainWorkload]))) % every !== 1) return [];
  const id = "catch-up-from-snapshot";
  const setting = avoidingCrashes(id, at);
  return ifPossible(id, setting).map(({ name, template }) => {
    const { episode, needsBurst } = drawn(name, template, setting, own);
    return { episode: withLongLag(episode), needsBurst, choices: own };
  });
}

function avoidingCrashes(id: EpisodeId, at: Situation): Situation {
  return isPossible(TEMPLATES[id], withoutCrashes(at)) ? withoutCrashes(at) : at;
}

function withoutCrashes(at: Situation): Situation {
  return { ...at, faults: at.faults.filter((it) => !it.isCrash) };
}

/**
 * Half of the work goes to the kind that never runs out of new states: chains of failures, or the I/O sites of a single
 * node. The other half goes to what has not been tried yet, and then to the themes in turn. Disk errors are two
 * more parts, if the run has that fault.
 */
function nextEpisodes(at: Situation, { choices, isUsual, number, profile }: VirtualRun) {
  const { crashShare, startCost } = profile;
  const isAlone = at.nodeCount === 1;
  const open: Kind = isAlone ? "every I/O site" : "generated";
  const themes = THEMES.filter(
    (it) =>
      it !== open &&
      !DISK_ERRORS.includes(it) &&
      (it !== "every I/O site" || number >= FIRST_TOUR_RUN) &&
      canUse(it, at, choices),
  );
  const named = canUse("untried", at, choices) ? (["untried"] as const) : themes;
  const parts = [
    ...(canUse(open, at, choices) ? [open] : []),
    ...DISK_ERRORS.filter((it) => canUse(it, at, choices)),
    ...(named.length > 0 ? ["themes" as const] : []),
  ];
  if (parts.length === 0) return { chosen: [], cost: 0 };
  const topic = isAlone ? "work alone" : "work";
  const part = choices.pick(topic, parts, (it) =>
    isAlone || it === open || it === "themes" ? 1 : DISK_ERROR_WEIGHT,
  );
  const kind = part === "themes" ? choices.pick(`${topic} of theme`, named) : part;
  const tour = TOUR_EPISODES[isAlone && isUsual ? "singleNodeSystem" : "other"];
  const length = kind === "every I/O site" ? tour : 1;
  const gentle = withoutCrashes(at);
  const avoidsStarts = crashShare < 1 && kind === "generated" && canUse(kind, gentle, choices);
  const setting = avoidsStarts && !choices.share("crashes", crashShare) ? gentle : at;
  const interrupts =
    kind === "generated" &&
    canInterruptElections(at) &&
    choices.share("interrupted", INTERRUPTED_SHARE);
  const chosen = Array.from({ length }).flatMap(() =>
    counted(at, choices, (own) =>
      interrupts
        ? { episode: interruptElections(at, own), needsBurst: false }
        : episodeOf(kind, 0, setting, own),
    ),
  );
  const cost = chosen.reduce((sum, it) => sum + costOf(it, at.nodeCount, startCost), 0);
  choices.add(topic, part, cost - 1);
  if (part === "themes") choices.add(`${topic} of theme`, kind, cost - 1);
  return { chosen, cost };
}

function counted(at: Situation, parent: Choices, make: (own: Choices) => Drawn | undefined) {
  const choices = parent.fork();
  const given = make(choices);
  if (given === undefined) return [];
  const episode = withAffordableLag(given.episode, choices);
  for (const item of itemsOf(episode, at.nodeCount).keys()) choices.pick(TRIED, [item]);
  return [{ ...given, episode, choices }];
}

function costOf({ episode, needsBurst }: Drawn, nodeCount: number, startCost: number): number {
  const startsOf = ({ fault, target }: EpisodeStep): number => {
    if (!hasTrait(fault, "isCrash") && !hasTrait(fault, "losesMembers")) return 0;
    return target === "all" || target === "majority" ? nodeCount : 1;
  };
  const steps = episode.steps.reduce((sum, it) => sum + 1 + startCost * startsOf(it), 1);
  return steps + (needsBurst ? COST.burst : 0) + COST.perWrite * awaitedWrites(episode);
}
