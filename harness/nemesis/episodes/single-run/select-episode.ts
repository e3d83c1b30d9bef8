import type { Episode, EpisodeStep } from "../../../core/faults/episodes.ts";
import type { FaultName } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { type Random, random, type Seed } from "../../../core/random.ts";
import type { Fault } from "../../fault.ts";
import { takesOutLeader } from "../../targets.ts";
import { CATALOG, type EpisodeId, TEMPLATES } from "../catalog.ts";
import { atRandom, draw, drawStep, isPossible, type Span, type StepTemplate } from "../draw.ts";
import { canGenerate, generate } from "../generate.ts";
import { LEADERLESS, REPLICAS, SHARDS, WITH_LEADERS } from "./openings.ts";

/** The properties of a system that decide which episodes suit it. */
export interface SystemShape {
  /** The names of the roles, if there are several. Default: all nodes are alike. */
  readonly roleNames?: readonly string[] | undefined;
  /** True if some nodes are not always members. A minority of the nodes may then be a majority of the members. */
  readonly membersChange?: boolean | undefined;
  /** How long nodes may take to rejoin after an episode, even though operations succeed. Default: 0. */
  readonly rejoinMs?: number | undefined;
  /** Groups of three or more nodes in which a majority should be able to serve, by the target that selects a group. Default: none. */
  readonly replicas?: Readonly<Record<string, readonly NodeId[]>> | undefined;
  /** Whether some episodes get an extra fault at a rare log line. The run's triggers must watch `rare-log`. */
  readonly usesRareLogs?: boolean | undefined;
  /** True if each node holds different data and transactions span nodes. Default: nodes are replicas. */
  readonly isSharded?: boolean | undefined;
  /** The targets that take turns in outages, each of which selects one node. Default: the run has no outages. */
  readonly outageTargets?: readonly string[] | undefined;
  /** How long real nodes may take to notice a failed node, if that is longer than usual faults last. Default: 0. */
  readonly detectionMs?: number | undefined;
  /** The roles that work in the background, and may look ready long before they take work. Default: none. */
  readonly workerRoles?: readonly string[] | undefined;
}

export interface Situation extends SystemShape {
  readonly seed: Seed;
  readonly intervalMs: number;
  readonly faults: readonly Fault<string>[];
  /** How many times each fault has been injected so far. */
  readonly seen: ReadonlyMap<string, number>;
  /** The time left until all faults must be healed. */
  readonly leftMs: number;
  /** The duration of the longest episode so far. If nodes start slowly, fewer episodes fit in the run. */
  readonly longestMs: number;
  readonly hasCrashedAll: boolean;
  readonly isSecondHalf: boolean;
  /** True if a restart of all nodes would take too much of the run. */
  readonly keepsQuorum?: boolean;
}

/** The minimum length of an episode that lets operations run during a fault, including recovery, in units. */
const SHORTEST_EPISODE = 1.8;

/** In a single run, the fault interval sets the pace. The default one allows a second for a failover. */
export function unitMsOf({ intervalMs }: Pick<Situation, "intervalMs">): number {
  return intervalMs / 5;
}

/** Selects a run's n-th episode. */
export function selectEpisode(given: Situation, n: number): Episode {
  const stream = random(given.seed, "scene", n);
  const unseen = unseenOf(given);
  // Damaged nodes may never return, so permanent damage waits for the other faults, or for the end of the run.
  const mayCorrupt = unseen.length <= 1 || given.leftMs <= 1.2 * episodeMsOf(given);
  const situation = { ...given, faults: given.faults.filter((it) => mayCorrupt || !it.isLasting) };
  const setting = { faults: situation.faults };
  const canDraw = (id: EpisodeId): boolean => isPossible(TEMPLATES[id], setting);
  const named = (id: EpisodeId) => draw(id, TEMPLATES[id], setting, atRandom(stream));
  if (mustBeGentle(given))
    return { name: "faults on a few nodes", steps: gentleSteps(situation, stream) };
  // Some bugs show only when no node survives, so every run that has the time kills all nodes.
  const mustRestart = given.isSecondHalf && !given.hasCrashedAll && !given.keepsQuorum;
  if (mustRestart && unseen.length === 0 && canDraw("all-restart")) return named("all-restart");
  if (given.roleNames) {
    const steps = roleSteps(situation, given.roleNames, given.hasCrashedAll ? n - 1 : n, stream);
    return { name: "a fault on a role", steps };
  }
  const opening = openingFor(given);
  const used: readonly string[] = opening.flatMap((it) =>
    TEMPLATES[it].steps.flatMap(({ faults }) => faults.flat()),
  );
  const hasOthers = given.faults.some(({ name }) => !used.includes(name));
  // If the opening lacks some faults, every second episode is random so that they are used too.
  if (hasOthers && n % 2 === 1) return leastUsedFaults(situation, stream);
  const possible = opening.filter(canDraw);
  const id =
    possible[hasOthers ? n / 2 : n] ??
    (possible.length > 0 && stream.chance(1, 2) && stream.pick(possible));
  if (id) return named(id);
  const others = (Object.keys(TEMPLATES) as EpisodeId[]).filter(
    (it) =>
      canDraw(it) &&
      !TEMPLATES[it].unitMs &&
      !TEMPLATES[it].startsIdle &&
      !(it in CATALOG["bare majorities"] || it in CATALOG["changing members"]),
  );
  // The other episodes can be long, and leave a fault no time to be tested.
  if (
    unseen.length > 0 ||
    given.rejoinMs ||
    given.detectionMs ||
    !canGenerate(setting) ||
    stream.chance(1, 3)
  )
    return leastUsedFaults(situation, stream);
  return stream.chance(1, 2) ? named(stream.pick(others)) : generate(setting, atRandom(stream));
}

/** Whether the missing faults must come next, each on few nodes. */
export function mustBeGentle(situation: Situation): boolean {
  const isSlow = (situation.rejoinMs ?? 0) > 0;
  return unseenOf(situation).length > 0 && (isSlow || spareMs(situation, []) < 0);
}

/** The time left after `episode` and gentle episodes for all faults that would still be missing. */
export function spareMs(situation: Situation, episode: readonly EpisodeStep[]): number {
  const missing = unseenOf(situation).filter((it) =>
    episode.every(({ fault }) => fault !== it.name),
  );
  const degrading = missing.filter(({ onlyDegrades }) => onlyDegrades).length;
  const count = Math.max(degrading, missing.length - degrading);
  return situation.leftMs - (count === 0 ? 0 : count + 1) * episodeMsOf(situation);
}

export function unseenOf({
  faults,
  seen,
}: Pick<Situation, "faults" | "seen">): readonly Fault<string>[] {
  return faults.filter(({ name }) => !seen.has(name));
}

export function episodeMsOf(situation: Situation): number {
  return Math.max(SHORTEST_EPISODE * unitMsOf(situation), situation.longestMs);
}

function openingFor(situation: Situation): readonly EpisodeId[] {
  if (hasLeaders(situation)) return WITH_LEADERS;
  if (!situation.faults.some(({ name }) => name === "power-loss")) return LEADERLESS;
  return situation.isSharded ? SHARDS : REPLICAS;
}

function hasLeaders({ faults }: Situation): boolean {
  return faults.some(({ targets }) => targets.some(takesOutLeader));
}

/** When time is short: two faults that are still missing, of which one only degrades, on few nodes. */
function gentleSteps(situation: Situation, stream: Random): readonly EpisodeStep[] {
  const missing = stream.shuffle(unseenOf(situation));
  const others = missing.filter(({ onlyDegrades }) => !onlyDegrades);
  // A slow restart may take the rest of the run.
  const isSlow = situation.rejoinMs || situation.detectionMs;
  const taking = others.find(({ isCrash }) => !(isSlow && isCrash)) ?? others[0];
  const sparesLeader = hasLeaders(situation) && !situation.membersChange;
  const gentle = [...(sparesLeader ? ["followers"] : []), "link", "one", "followers", "minority"];
  return [taking, missing.find(({ onlyDegrades }) => onlyDegrades)].flatMap((fault) => {
    if (fault === undefined) return [];
    return stepOf(fault, { targets: [...gentle, fault.targets], duration: [0.5, 0.8] }, stream);
  });
}

/** Hits each role, and the leader, with each fault. Crashes come first, except those of workers. */
function roleSteps(
  situation: Situation,
  roleNames: readonly string[],
  n: number,
  stream: Random,
): readonly EpisodeStep[] {
  const order = random(situation.seed, "roles");
  const groups = [...(hasLeaders(situation) ? ["leader"] : []), ...order.shuffle(roleNames)];
  const faults = order.shuffle(situation.faults);
  const crash = faults.find(({ isCrash }) => isCrash);
  const others = faults.filter((fault) => fault !== crash);
  const crashed = roleNames.filter((role) => !situation.workerRoles?.includes(role));
  const pairs = [
    ...(crash ? order.shuffle(crashed).map((group) => ({ fault: crash, group })) : []),
    ...others.flatMap((_, turn) =>
      groups.map((group, at) => ({ fault: others[(turn + at) % others.length], group })),
    ),
    ...(crash && hasLeaders(situation) ? [{ fault: crash, group: "leader" }] : []),
  ];
  const { fault, group } = pairs[n % pairs.length] ?? {};
  if (fault === undefined) return [];
  const own = fault.targets.filter((it) => it === group || it.startsWith(`${group}.`));
  const duration: Span = fault.isCrash ? [0.1, 0.6] : [0.8, 1.4];
  return [stepOf(fault, { targets: [own, fault.targets], duration }, stream)];
}

/** One of the least used faults, and half of the time a second fault that overlaps with it. */
function leastUsedFaults(situation: Situation, stream: Random): Episode {
  const countOf = ({ name }: Fault<string>): number => situation.seen.get(name) ?? 0;
  const inOrder = stream.shuffle(situation.faults).toSorted((a, b) => countOf(a) - countOf(b));
  const steps = inOrder
    .slice(0, stream.between(1, 2))
    .map((fault, at) =>
      stepOf(
        fault,
        at === 0 ? { duration: [0.6, 1.4] } : { delay: [0.1, 0.9], duration: [0.1, 1] },
        stream,
      ),
    );
  return { name: steps.length === 1 ? "one fault" : "two faults at once", steps };
}

/** The fault must have one of the template's targets. */
export function stepOf(
  fault: Fault<string>,
  template: Omit<StepTemplate, "faults">,
  stream: Random,
): EpisodeStep {
  const own = { ...template, faults: [fault.name as FaultName] };
  return drawStep("", own, { faults: [fault] }, atRandom(stream))[0] as EpisodeStep;
}
