// Keeps the phases that reached something new, and varies them.

import { type Chain, type ChainStep, SAME_NODE } from "../../core/faults/chains.ts";
import type { IoSite } from "../../core/faults/io-sites.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { ownTargets } from "../../nemesis/aim/aim.ts";
import { roleTargets } from "../../nemesis/aim/role-targets.ts";
import { faultNamed } from "../../nemesis/faults/registry.ts";
import type { Choices } from "./choices.ts";
import type { Observation } from "./observe.ts";
import { type Pattern, type Situation, withCrash } from "./patterns.ts";
import type { KeptPhase, Knowledge } from "./store.ts";

/** A part of a run with its own faults and load. */
export interface Phase extends Chain {
  readonly pattern: string;
  readonly needsBurst: boolean;
  readonly workloads: readonly string[];
  /** Those that led to its faults. */
  readonly choices: Choices;
}

/** These keep the store small, however many nights it lasts. */
const MOST = { behaviors: 20_000, kept: 100, reached: 20, sites: 200, steps: 4 } as const;
const VARIED_SHARE = 0.15;
/** An assertion marks a state that the system's authors think is hard to reach. */
const ASSERTION_WEIGHT = 10;
const LOG = "log: ";

/** The faults that took effect in a phase. */
export function faultsIn({ fromMs, untilMs }: Chain, { faults }: Observation): readonly string[] {
  return faults.filter(({ atMs }) => fromMs <= atMs && atMs < untilMs).map(({ fault }) => fault);
}

/** @returns the times at which the run reached something new, in order. */
export function learnFrom(
  knowledge: Knowledge,
  { phases, plan }: { readonly phases: readonly Phase[]; readonly plan: Plan },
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
  for (const phase of phases) {
    const { choices, fromMs, needsBurst, steps, untilMs } = phase;
    const [first] = steps;
    if (first === undefined) continue;
    const reached = fresh
      .filter(({ atMs }) => fromMs <= atMs && atMs < untilMs)
      .map(({ name }) => name);
    const hadChance = fromMs < observation.workMs && observation.unhealed.length === 0;
    const tookEffect = faultsIn(phase, observation).includes(first.fault);
    // A pattern that had its chance comes again with other details. It counts half, or one that never works would take every turn.
    if (!tookEffect && hadChance) choices.retry(0.5, "pattern");
    else if (!tookEffect) choices.retry(1);
    else if (reached.length > 0)
      knowledge.kept.push({
        steps,
        needsBurst,
        nodeCount,
        reached: reached.slice(0, MOST.reached),
        variations: 0,
      });
  }
  knowledge.kept = byPromise(knowledge).slice(0, MOST.kept);
  knowledge.sites[nodeCount] = mergedSites([
    ...(knowledge.sites[nodeCount] ?? []),
    ...observation.sites,
  ]);
  knowledge.runs++;
  return fresh.map(({ atMs }) => atMs).sort((a, b) => a - b);
}

/** Sometimes, a pattern that repeats the most promising kept phase with another load and one more crash. */
export function variation(knowledge: Knowledge, at: Situation): Omit<Pattern, "weight"> | null {
  const kept = byPromise(knowledge).find(
    ({ nodeCount, steps }) => nodeCount === at.nodes.length && steps.every((it) => fits(it, at)),
  );
  if (kept === undefined || !at.choices.share("variation", VARIED_SHARE)) return null;
  kept.variations++;
  const triggers = kept.reached.flatMap((name) =>
    (knowledge.behaviors[name] ?? 0) <= kept.variations ? triggerFor(name) : [],
  );
  const { stream } = at.choices;
  const trigger = triggers.length > 0 && stream.chance(2, 3) ? stream.pick(triggers) : null;
  return {
    name: "a variation",
    steps: () => withCrash(at, kept.steps.slice(0, MOST.steps - 1), trigger),
    ...(kept.needsBurst && { needsBurst: true }),
  };
}

/** The user may have changed the faults or the roles since the phase was kept. */
function fits({ fault, options, target }: ChainStep, at: Situation): boolean {
  if (at.keepsPower && fault === "crash-point" && options?.by !== "kill") return false;
  const isKnown =
    target === SAME_NODE ||
    [...ownTargets(faultNamed(fault)), ...roleTargets(faultNamed(fault), at)].includes(target);
  return at.faults.includes(fault) && isKnown;
}

/** A phase is promising while few other runs have reached its behaviors, and until it has been varied a few times. */
function byPromise({ behaviors, kept }: Knowledge): KeptPhase[] {
  const rarityOf = (name: string) =>
    (name.startsWith("assertion: ") ? ASSERTION_WEIGHT : 1) / (behaviors[name] ?? 1) ** 2;
  const promiseOf = ({ reached, variations }: KeptPhase): number =>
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

function mergedSites(sites: readonly IoSite[]): IoSite[] {
  const merged = new Map<string, IoSite>();
  for (const site of sites) {
    const { restart = 0, running = 0 } = merged.get(site.call + site.file)?.calls ?? {};
    const calls = {
      ...site.calls,
      restart: Math.max(restart, site.calls.restart),
      running: Math.max(running, site.calls.running),
    };
    merged.set(site.call + site.file, { ...site, calls });
  }
  return [...merged.values()].slice(0, MOST.sites);
}
