import { type Random, random, type Seed } from "../../../core/random.ts";
import type { Fault } from "../../fault.ts";
import { takesOutLeader } from "../../targets.ts";
import { LEADER_SCENARIOS } from "./leader-scenarios.ts";
import { LEADERLESS_SCENARIOS } from "./leaderless-scenarios.ts";
import { REPLICA_SCENARIOS, SHARD_SCENARIOS } from "./power-loss-scenarios.ts";
import { type FaultScenario, RESTARTED, type Span, type StepTemplate } from "./scenario.ts";

/** One step of a scenario: a fault that is injected once and then healed. */
export interface ScenarioStep extends Pick<StepTemplate, "outlastsFirst"> {
  readonly fault: Fault<string>;
  readonly target: string;
  /** Delay from the start of the scenario. */
  readonly afterMs: number;
  readonly lastsMs: number;
}

/** The properties of a system that decide which scenarios suit it. */
export interface SystemShape {
  /** The names of the roles, if there are several. Default: all nodes are alike. */
  readonly roleNames?: readonly string[] | undefined;
  /** True if some nodes are not always members. A minority of the nodes may then be a majority of the members. */
  readonly membersChange?: boolean | undefined;
  /** How long nodes may take to rejoin after a scenario, even though operations succeed. Default: 0. */
  readonly rejoinMs?: number | undefined;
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
  /** The duration of the longest scenario so far. If nodes start slowly, fewer scenarios fit in the run. */
  readonly longestMs: number;
  readonly hasCrashedAll: boolean;
  readonly isSecondHalf: boolean;
  /** True if a restart of all nodes would take too much of the run. */
  readonly keepsQuorum?: boolean;
}

const USUAL_INTERVAL_MS = 5_000;
/** The minimum length of a scenario that lets operations run during a fault, including recovery. */
const SHORTEST_SCENARIO_MS = 1_800;

/** Selects the steps of a run's n-th scenario. */
export function selectScenario(given: Situation, n: number): readonly ScenarioStep[] {
  const stream = random(given.seed, "scene", n);
  const unseen = unseenOf(given);
  // Damaged nodes may never return, so permanent damage waits for the other faults, or for the end of the run.
  const mayCorrupt = unseen.length <= 1 || given.leftMs <= 1.2 * scenarioMsOf(given);
  const situation = { ...given, faults: given.faults.filter((it) => mayCorrupt || !it.isLasting) };
  if (mustBeGentle(given)) return gentleScenario(situation, stream);
  // Some bugs show only when no node survives, so every run that has the time kills all nodes.
  if (
    given.isSecondHalf &&
    !given.hasCrashedAll &&
    !given.keepsQuorum &&
    unseen.length === 0 &&
    isPossible(RESTARTED, situation)
  )
    return stepsOf(RESTARTED, situation, stream);
  if (given.roleNames)
    return roleScenario(situation, given.roleNames, given.hasCrashedAll ? n - 1 : n, stream);
  const scenarios = scenariosFor(given);
  const named: readonly string[] = scenarios.flat().flatMap(({ faults }) => faults);
  const hasOthers = given.faults.some(({ name }) => !named.includes(name));
  // If some faults appear in no predefined scenario, every second scenario is random so that they are used too.
  if (hasOthers && n % 2 === 1) return randomScenario(situation, stream);
  const possible = scenarios.filter((scenario) => isPossible(scenario, situation));
  const scenario =
    possible[hasOthers ? n / 2 : n] ??
    (possible.length > 0 && stream.chance(3, 4) && stream.pick(possible));
  return scenario ? stepsOf(scenario, situation, stream) : randomScenario(situation, stream);
}

/** Whether the missing faults must come next, each on few nodes. */
export function mustBeGentle(situation: Situation): boolean {
  const isSlow = (situation.rejoinMs ?? 0) > 0;
  return unseenOf(situation).length > 0 && (isSlow || spareMs(situation, []) < 0);
}

/** The time left after `scenario` and gentle scenarios for all faults that would still be missing. */
export function spareMs(situation: Situation, scenario: readonly ScenarioStep[]): number {
  const missing = unseenOf(situation).filter((it) => scenario.every(({ fault }) => fault !== it));
  const degrading = missing.filter(({ onlyDegrades }) => onlyDegrades).length;
  const count = Math.max(degrading, missing.length - degrading);
  return situation.leftMs - (count === 0 ? 0 : count + 1) * scenarioMsOf(situation);
}

export function unseenOf({
  faults,
  seen,
}: Pick<Situation, "faults" | "seen">): readonly Fault<string>[] {
  return faults.filter(({ name }) => !seen.has(name));
}

export function scenarioMsOf({ intervalMs, longestMs }: Situation): number {
  return Math.max((SHORTEST_SCENARIO_MS * intervalMs) / USUAL_INTERVAL_MS, longestMs);
}

function scenariosFor(situation: Situation): readonly FaultScenario[] {
  if (hasLeaders(situation)) return LEADER_SCENARIOS;
  if (!situation.faults.some(({ name }) => name === "power-loss")) return LEADERLESS_SCENARIOS;
  return situation.isSharded ? SHARD_SCENARIOS : REPLICA_SCENARIOS;
}

function hasLeaders({ faults }: Situation): boolean {
  return faults.some(({ targets }) => targets.some(takesOutLeader));
}

/** When time is short: two faults that are still missing, of which one only degrades, on few nodes. */
function gentleScenario(situation: Situation, stream: Random): readonly ScenarioStep[] {
  const missing = stream.shuffle(unseenOf(situation));
  const others = missing.filter(({ onlyDegrades }) => !onlyDegrades);
  // A slow restart may take the rest of the run.
  const isSlow = situation.rejoinMs || situation.detectionMs;
  const taking = others.find(({ isCrash }) => !(isSlow && isCrash)) ?? others[0];
  const sparesLeader = hasLeaders(situation) && !situation.membersChange;
  const gentle = [...(sparesLeader ? ["followers"] : []), "link", "one", "followers", "minority"];
  return [taking, missing.find(({ onlyDegrades }) => onlyDegrades)].flatMap((fault) => {
    if (fault === undefined) return [];
    const target = gentle.find((it) => fault.targets.includes(it));
    return stepOf(
      fault,
      target ? [target] : fault.targets,
      { lasts: [500, 800] },
      situation,
      stream,
    );
  });
}

/** Hits each role, and the leader, with each fault. Crashes come first, except those of workers. */
function roleScenario(
  situation: Situation,
  roleNames: readonly string[],
  n: number,
  stream: Random,
): readonly ScenarioStep[] {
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
  const lasts: Span = fault.isCrash ? [100, 600] : [800, 1_400];
  return [stepOf(fault, own.length > 0 ? own : fault.targets, { lasts }, situation, stream)];
}

/** One of the least used faults, and half of the time a second fault that overlaps with it. */
function randomScenario(situation: Situation, stream: Random): readonly ScenarioStep[] {
  const countOf = ({ name }: Fault<string>): number => situation.seen.get(name) ?? 0;
  const inOrder = stream.shuffle(situation.faults).toSorted((a, b) => countOf(a) - countOf(b));
  return inOrder.slice(0, stream.between(1, 2)).map((fault, at) => {
    const times: Times =
      at === 0 ? { lasts: [600, 1_400] } : { after: [100, 900], lasts: [100, 1_000] };
    return stepOf(fault, fault.targets, times, situation, stream);
  });
}

function isPossible([lead]: FaultScenario, situation: Situation): boolean {
  return lead !== undefined && faultFor(lead, situation) !== undefined;
}

function faultFor(
  { faults, targets }: StepTemplate,
  situation: Situation,
): Fault<string> | undefined {
  return faults
    .map((name) => situation.faults.find((fault) => fault.name === name))
    .find((fault) => fault && targets.flat().some((target) => fault.targets.includes(target)));
}

function stepsOf(
  scenario: FaultScenario,
  situation: Situation,
  stream: Random,
): readonly ScenarioStep[] {
  return scenario.flatMap((part) => {
    const fault = faultFor(part, situation);
    if (fault === undefined) return [];
    const groups = part.targets.map((group) => group.filter((it) => fault.targets.includes(it)));
    return stepOf(fault, groups.find((own) => own.length > 0) ?? [], part, situation, stream);
  });
}

type Times = Pick<StepTemplate, "lasts" | "outlastsFirst"> & { readonly after?: Span };

export function stepOf(
  fault: Fault<string>,
  targets: readonly string[],
  { after = [0, 0], lasts, outlastsFirst }: Times,
  { intervalMs }: Situation,
  stream: Random,
): ScenarioStep {
  const msOf = (span: Span): number =>
    Math.round((stream.between(...span) * intervalMs) / USUAL_INTERVAL_MS);
  const step = { fault, target: stream.pick(targets), afterMs: msOf(after), lastsMs: msOf(lasts) };
  return outlastsFirst ? { ...step, outlastsFirst } : step;
}
