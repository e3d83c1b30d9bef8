import type { FaultName } from "../../core/faults.ts";
import { type Random, random, type Seed } from "../../core/random.ts";
import { hasTrait } from "../faults/registry.ts";
import { LEADER_SCENARIOS } from "./leader-scenarios.ts";
import { LEADERLESS_SCENARIOS } from "./leaderless-scenarios.ts";
import { REPLICA_SCENARIOS, SHARD_SCENARIOS } from "./power-loss-scenarios.ts";
import type { FaultScenario, Span, StepTemplate } from "./scenario.ts";

/** One step of a scenario: a fault that is injected once and then healed. */
export interface ScenarioStep {
  readonly fault: FaultName;
  readonly target: string;
  /** Delay from the start of the scenario. */
  readonly afterMs: number;
  readonly lastsMs: number;
}

/** A fault that scenarios can use. */
export interface ScenarioFault {
  readonly name: FaultName;
  readonly targets: readonly string[];
}

export interface SelectionState {
  readonly seed: Seed;
  readonly intervalMs: number;
  readonly faults: readonly ScenarioFault[];
  /** How many times each fault has been injected so far. */
  readonly seen: ReadonlyMap<FaultName, number>;
  /** Faults during which some operation type has not succeeded yet. */
  readonly unserved: ReadonlySet<FaultName>;
  /** The time left until all faults must be healed. */
  readonly leftMs: number;
  /** The duration of the longest scenario so far. If nodes start slowly, fewer scenarios fit in the run. */
  readonly scenarioMs: number;
  /** True if some nodes are not always members. A minority of the nodes may then be a majority of the members. */
  readonly membersChange: boolean;
  /** True if nodes rejoin slowly. Few scenarios fit in the run, so the survivable ones come first. */
  readonly isSlow: boolean;
  /** True if each node holds different data and transactions span nodes. */
  readonly isSharded: boolean;
}

const USUAL_INTERVAL_MS = 5_000;
const LEADER_TARGETS: readonly string[] = ["leaders", "leader", "leader-minority"];

/** Selects the steps of a run's n-th scenario. */
export function selectScenario(given: SelectionState, n: number): readonly ScenarioStep[] {
  const stream = random(given.seed, "scene", n);
  const scenarioMs = Math.max(GENTLE_SCENARIO_MS * scaleOf(given), given.scenarioMs);
  const selection = {
    ...given,
    faults: given.faults.filter((fault) => isAllowedNow(fault, given, scenarioMs)),
  };
  const unserved = selection.faults.filter(({ name }) => selection.unserved.has(name));
  const gentle = gentleScenariosFor(given.unserved);
  if (gentle > 0 && (selection.isSlow || (gentle + 1) * scenarioMs > selection.leftMs))
    return gentleScenario(selection, unserved, stream);
  const scenarios = scenariosFor(given);
  const hasOthers = given.faults.some(
    ({ name }) => !scenarios.flat().some(({ faults }) => faults.includes(name)),
  );
  // If some faults appear in no predefined scenario, every second scenario is random so that they are used too.
  if (hasOthers && n % 2 === 1) return randomScenario(selection, stream);
  const possible = scenarios.filter(([lead]) => lead && faultFor(lead, selection));
  const scenario =
    possible[hasOthers ? n / 2 : n] ??
    (possible.length > 0 && stream.chance(3, 4) && stream.pick(possible));
  if (scenario) return stepsOf(scenario, selection, stream);
  return randomScenario(selection, stream);
}

function scenariosFor(selection: SelectionState): readonly FaultScenario[] {
  if (hasLeaders(selection)) return LEADER_SCENARIOS;
  const losesPower = selection.faults.some(({ name }) => name === "power-loss");
  if (!losesPower) return LEADERLESS_SCENARIOS;
  return selection.isSharded ? SHARD_SCENARIOS : REPLICA_SCENARIOS;
}

function hasLeaders({ faults }: SelectionState): boolean {
  return faults.some(({ targets }) => LEADER_TARGETS.some((it) => targets.includes(it)));
}

/** Corrupted nodes may never return, so corruption waits until the other faults are covered or the run is ending. */
function isAllowedNow(
  { name }: ScenarioFault,
  { leftMs, unserved }: SelectionState,
  scenarioMs: number,
): boolean {
  return name !== "corruption" || unserved.size <= 1 || leftMs <= 1.2 * scenarioMs;
}

/** The minimum length of a gentle scenario, which lets operations succeed during a fault, including recovery. */
const GENTLE_SCENARIO_MS = 1_800;
/** Targets that barely affect availability. The first one that the fault supports is used. */
const GENTLE_TARGETS: readonly string[] = ["followers", "link", "one", "minority"];
const GENTLEST_TARGETS: readonly string[] = ["link", "one", "followers", "minority"];
/** A container restart can take this long on a busy machine, so a fault on all nodes could be the run's last. */
const LONG_RESTART_MS = 8_000;

/** The number of gentle scenarios needed to cover these faults. Each has one degrading fault and one other. */
function gentleScenariosFor(unserved: ReadonlySet<FaultName>): number {
  const degrading = [...unserved].filter((name) => hasTrait(name, "onlyDegrades")).length;
  return Math.max(degrading, unserved.size - degrading);
}

function gentleScenario(
  selection: SelectionState,
  unserved: readonly ScenarioFault[],
  stream: Random,
): readonly ScenarioStep[] {
  const inOrder = leastSeenFirst(selection, unserved, stream);
  const degrading = inOrder.find(({ name }) => hasTrait(name, "onlyDegrades"));
  const others = inOrder.filter(({ name }) => !hasTrait(name, "onlyDegrades"));
  // A slow restart may take the rest of the run.
  const taking = others.find(({ name }) => !(selection.isSlow && name === "kill")) ?? others[0];
  return [taking, degrading].flatMap((fault) => {
    if (fault === undefined) return [];
    return {
      fault: fault.name,
      target: gentleTarget(fault, selection, stream),
      afterMs: 0,
      lastsMs: msOf([500, 800], selection, stream),
    };
  });
}

/** Whether to use a gentle target: the fault has blocked operations twice already, or this may be its last use. */
function needsGentleTarget(
  { name }: ScenarioFault,
  { leftMs, seen, unserved }: SelectionState,
): boolean {
  return unserved.has(name) && (leftMs < LONG_RESTART_MS || (seen.get(name) ?? 0) >= 2);
}

function gentleTarget(
  { targets }: ScenarioFault,
  selection: SelectionState,
  stream: Random,
): string {
  const gentle =
    selection.membersChange || !hasLeaders(selection) ? GENTLEST_TARGETS : GENTLE_TARGETS;
  return gentle.find((it) => targets.includes(it)) ?? stream.pick(targets);
}

/** A random scenario: one fault, and half of the time a second fault that overlaps with it. */
function randomScenario(selection: SelectionState, stream: Random): readonly ScenarioStep[] {
  const [first, second] = leastSeenFirst(selection, selection.faults, stream);
  const randomStep = (fault: ScenarioFault, after: Span, lasts: Span): ScenarioStep => ({
    fault: fault.name,
    target: needsGentleTarget(fault, selection)
      ? gentleTarget(fault, selection, stream)
      : stream.pick(fault.targets),
    afterMs: msOf(after, selection, stream),
    lastsMs: msOf(lasts, selection, stream),
  });
  if (first === undefined) return [];
  const lead = randomStep(first, [0, 0], [600, 1_400]);
  if (second === undefined || stream.chance(1, 2)) return [lead];
  return [lead, randomStep(second, [100, 900], [100, 1_000])];
}

function leastSeenFirst(
  { seen }: SelectionState,
  faults: readonly ScenarioFault[],
  stream: Random,
): readonly ScenarioFault[] {
  const countOf = ({ name }: ScenarioFault): number => seen.get(name) ?? 0;
  return stream.shuffle(faults).toSorted((a, b) => countOf(a) - countOf(b));
}

function msOf([low, high]: Span, selection: SelectionState, stream: Random): number {
  return Math.round(stream.between(low, high) * scaleOf(selection));
}

function scaleOf({ intervalMs }: SelectionState): number {
  return intervalMs / USUAL_INTERVAL_MS;
}

function faultFor(
  { faults, targets }: StepTemplate,
  selection: SelectionState,
): ScenarioFault | undefined {
  return faults
    .map((name) => selection.faults.find((fault) => fault.name === name))
    .find((fault) => fault && targets.flat().some((target) => fault.targets.includes(target)));
}

/** Turns a scenario into steps. Each step counts as an injection when later steps are chosen. */
function stepsOf(
  scenario: FaultScenario,
  selection: SelectionState,
  stream: Random,
): readonly ScenarioStep[] {
  const seen = new Map(selection.seen);
  return scenario.flatMap((part) => {
    const steps = stepFor(part, { ...selection, seen }, stream);
    for (const { fault } of steps) seen.set(fault, (seen.get(fault) ?? 0) + 1);
    return steps;
  });
}

function stepFor(
  part: StepTemplate,
  selection: SelectionState,
  stream: Random,
): readonly ScenarioStep[] {
  const fault = faultFor(part, selection);
  if (fault === undefined) return [];
  const groups = part.targets.map((group) => group.filter((it) => fault.targets.includes(it)));
  const group = groups.find((own) => own.length > 0) ?? [];
  return [
    {
      fault: fault.name,
      target: needsGentleTarget(fault, selection)
        ? gentleTarget(fault, selection, stream)
        : stream.pick(group),
      afterMs: msOf(part.after, selection, stream),
      lastsMs: msOf(part.lasts, selection, stream),
    },
  ];
}
