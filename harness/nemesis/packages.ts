import type { Cluster } from "../cluster/cluster.ts";
import type { Clock } from "../core/clock.ts";
import { UsageError } from "../core/errors.ts";
import type { FaultName } from "../core/faults.ts";
import type { NodeId } from "../core/ids.ts";
import { random, type Seed } from "../core/random.ts";
import type { ScheduledFault } from "../core/schedule.ts";
import { unknownName } from "../core/unknown-name.ts";
import type { Generator } from "../generator/generator.ts";
import type { Administered } from "./admin-requests.ts";
import type { Fault } from "./fault.ts";
import type { PartitionTarget } from "./faults/partition/partition-nemesis.ts";
import { FAULTS, hasTrait, TURNS } from "./faults/registry.ts";
import { NodeHolds } from "./node-holds.ts";
import type { NemesisPackage } from "./package.ts";
import { faultsNamed } from "./parse-faults.ts";
import { pickVictims } from "./processes/victims.ts";
import { scenarioScheduler } from "./scenarios/scheduler.ts";
import type { ScenarioSchedulerOptions } from "./scenarios/scheduler-options.ts";
import { randomAdminOperations, scheduledAdminOperations } from "./schedule/admin-operations.ts";
import { stopUntilHealed } from "./schedule/heal.ts";
import { faultRounds } from "./schedule/schedule.ts";
import { scheduledFaults } from "./schedule/scheduled-faults.ts";

export type { Administered } from "./admin-requests.ts";
export { FAULTS } from "./faults/registry.ts";
export { DEFAULT_FAULTS, parseFaults, withAdministration } from "./parse-faults.ts";

/** These targets were added later. Rounds exclude them so that existing plans still produce the same runs. */
const NEVER_IN_ROUNDS: readonly string[] = [
  "leader-minority",
  "leader-deaf",
] satisfies PartitionTarget[];

export interface NemesisOptions {
  readonly faults: readonly string[];
  /** Additional user-defined faults. Default: none. */
  readonly defined?: readonly Fault<string>[];
  readonly cluster: Cluster;
  readonly seed: Seed;
  /** The length of a round. `rounds.ts` decides how many faults each round has. */
  readonly intervalMs: number;
  /** The targets to use for each fault. Default: all targets listed in {@link FAULTS}. */
  readonly targets?: Readonly<Partial<Record<string, readonly string[]>>>;
  /** Restart nodes within milliseconds after about half of the crashes. */
  readonly quickRestarts?: boolean;
  /** The voting nodes, a majority of which must be spared permanent damage. Default: all nodes. */
  readonly voters?: readonly NodeId[];
  /** Allow any kind of corruption on any node. No system is guaranteed to survive this. */
  readonly unboundedDamage?: boolean;
  /** Access to the system's admin operations, if it has any. */
  readonly administered?: Administered | undefined;
  /** The clock used to wait for a leader when there is none. Default: faults do not wait. */
  readonly clock?: Clock | undefined;
  /** Operation types that may be unavailable during any fault. Scenarios wait for all others. Default: none. */
  readonly mayStop?: (f: string) => boolean;
  /** See {@link ScenarioSchedulerOptions}. */
  readonly failoverMs?: ScenarioSchedulerOptions["failoverMs"];
  readonly rejoinMs?: ScenarioSchedulerOptions["rejoinMs"];
  readonly isSharded?: ScenarioSchedulerOptions["isSharded"];
  /** Whether {@link createScenarioScheduler} schedules the faults. Admin operations always have their own schedule. */
  readonly usesScenarios?: boolean;
  /** Start and stop each fault at independent random times, as Jepsen does, instead of taking turns. */
  readonly flipFlops?: boolean;
}

/**
 * Creates the packages for these faults. The nodes and severity of a fault's n-th injection depend only on the seed and
 * the fault's name, not on the other faults. Its timing depends on how many faults take turns.
 * @throws UsageError for an unknown fault or target, or an admin operation that the system does not support.
 */
export function createNemesisPackages(options: NemesisOptions): readonly NemesisPackage[] {
  const { defined = [], flipFlops = false, seed, intervalMs, usesScenarios = false } = options;
  const names = faultsNamed(options.faults);
  const turns = [
    ...(usesScenarios ? [] : TURNS.filter((name) => names.includes(name))),
    ...defined.map(({ name }) => name),
  ];
  const holds = new NodeHolds();
  const endangered = endangeredBy(options);
  const kinds = FAULTS.filter(({ name }) => names.includes(name)).map((kind) =>
    boundedBy(kind, options),
  );
  return [...kinds, ...defined].map((fault) => {
    const { name, start, stop, firstTargets } = fault;
    const defaultTargets = fault.targets.filter((target) => !NEVER_IN_ROUNDS.includes(target));
    const targets = targetsNamed(fault, options.targets?.[name] ?? defaultTargets);
    const isBrief = options.quickRestarts === true && fault.isCrash === true;
    const flaps = fault.flaps === true;
    const timing = {
      intervalMs,
      isBrief,
      flaps,
      flipFlops,
      turn: turns.indexOf(name),
      turnCount: turns.length,
    };
    const plan = { lane: name, seed, start, stop, targets, firstTargets, ...timing };
    return {
      name,
      nemesis: fault.create({ ...options, holds, endangered }),
      generator: fault.isAdminOperation
        ? randomAdminOperations(plan)
        : turns.includes(name)
          ? faultRounds(plan)
          : null,
      finalGenerator: healerOf(fault),
    };
  });
}

/** Creates the scenario scheduler, which chooses the timing and targets of these faults until `endMs`. */
export function createScenarioScheduler(options: NemesisOptions, endMs: number): Generator {
  const { cluster, faults: names, targets = {} } = options;
  const { voters = cluster.nodes } = options;
  const faults = FAULTS.filter(
    ({ isAdminOperation, name }) => !isAdminOperation && names.includes(name),
  ).map((fault) => ({
    ...fault,
    targets: targets[fault.name] ?? boundedBy(fault, options).targets,
  }));
  const membersChange =
    voters.length < cluster.nodes.length || names.some((name) => hasTrait(name, "losesMembers"));
  return scenarioScheduler({ ...options, endMs, faults, membersChange });
}

/** Selects the fault's unbounded variant if the options request it and the fault has one. */
function boundedBy(
  fault: Fault,
  { unboundedDamage }: Pick<NemesisOptions, "unboundedDamage">,
): Fault {
  return (unboundedDamage && fault.unbounded) || fault;
}

export interface ScheduledOptions {
  /** In any order. Faults of the same type must not overlap. */
  readonly faults: readonly ScheduledFault[];
  readonly cluster: Cluster;
  readonly seed: Seed;
  /** The clock used to stall disks before a crash that has `stalledMs`. Default: disks do not stall. */
  readonly clock?: Clock;
  /** See {@link NemesisOptions}. */
  readonly unboundedDamage?: boolean;
  /** Faults that last until this time are stopped only by the final heal. Default: each stops on schedule. */
  readonly endMs?: number;
  readonly administered?: Administered | undefined;
}

/** Creates packages that inject exactly these faults at the given times, with a lane and a final heal per type. */
export function createScheduledPackages(options: ScheduledOptions): readonly NemesisPackage[] {
  const { faults, endMs = Number.POSITIVE_INFINITY } = options;
  const holds = new NodeHolds();
  const kinds = FAULTS.filter(({ name }) => faults.some(({ fault }) => fault === name));
  return kinds.map((kind) => {
    const fault = boundedBy(kind, options);
    const { name, start, stop } = fault;
    const own = faults.filter((each) => each.fault === name);
    return {
      name,
      nemesis: fault.create({ ...options, holds }),
      generator: fault.isAdminOperation
        ? scheduledAdminOperations({ lane: name, start, acts: own })
        : scheduledFaults({ lane: name, start, stop, faults: own, endMs }),
      finalGenerator: healerOf(fault),
    };
  });
}

/** After the other faults are healed, a system may need time before it accepts admin requests. */
const MAX_RESTORE_ATTEMPTS = 20;

function healerOf({ name, stop, isAdminOperation }: Fault<string>): Generator {
  return isAdminOperation
    ? stopUntilHealed(name, stop, MAX_RESTORE_ATTEMPTS)
    : stopUntilHealed(name, stop);
}

/** The nodes that corruption may affect. Null for rounds, so that existing plans still produce the same runs. */
function endangeredBy(options: NemesisOptions): readonly NodeId[] | null {
  const { cluster, faults, usesScenarios, seed, voters } = options;
  if (!usesScenarios) return null;
  if (!faults.includes("corruption")) return [];
  const { nodes } = cluster;
  return pickVictims(nodes, voters ?? nodes, random(seed, "corruption", "victims"));
}

function targetsNamed(
  { name, targets: known }: Fault<string>,
  targets: readonly string[],
): readonly string[] {
  if (targets.length === 0) {
    throw new UsageError(`The fault '${name}' has an empty list of targets`, {
      hint: `Choose at least one of: ${known.join(", ")}.`,
    });
  }
  for (const target of targets) {
    if (!known.includes(target)) throw unknownName(`target of '${name}'`, target, known);
  }
  return targets;
}

const NEED_LEADER: readonly string[] = [
  "leader",
  "leader-minority",
  "leader-deaf",
  "leaders",
  "leader-leaves",
  "rivals",
];

/** The targets of each fault that remain usable in a system that does not report leaders. */
export function targetsWithoutLeaders(
  faults: readonly FaultName[],
): Readonly<Partial<Record<FaultName, readonly string[]>>> {
  const kinds = FAULTS.filter(({ name }) => faults.includes(name));
  return Object.fromEntries(
    kinds.map(({ name, targets }) => [
      name,
      targets.filter((target) => !NEED_LEADER.includes(target)),
    ]),
  );
}
