import type { Cluster } from "../cluster/cluster.ts";
import type { Clock } from "../core/clock.ts";
import { UsageError } from "../core/errors.ts";
import type { FaultName } from "../core/faults.ts";
import type { NodeId } from "../core/ids.ts";
import { random, type Seed } from "../core/random.ts";
import type { ScheduledFault } from "../core/schedule.ts";
import { unknownName } from "../core/unknown-name.ts";
import type { Generator } from "../generator/generator.ts";
import type { Fault } from "./fault.ts";
import type { PartitionTarget } from "./faults/partition/partition-nemesis.ts";
import { FAULTS, TURNS } from "./faults/registry.ts";
import { NodeHolds } from "./node-holds.ts";
import type { NemesisPackage } from "./package.ts";
import { faultsNamed } from "./parse-faults.ts";
import { drawVictims } from "./processes/victims.ts";
import type { Administered } from "./requests.ts";
import { campaign } from "./scenes/campaign.ts";
import type { CampaignOptions } from "./scenes/campaign-options.ts";
import { drawnActs, scheduledActs } from "./schedule/acts.ts";
import { cureUntilHealed } from "./schedule/cure.ts";
import { faultRounds } from "./schedule/schedule.ts";
import { scheduledFaults } from "./schedule/scheduled-faults.ts";

export { FAULTS } from "./faults/registry.ts";
export { DEFAULT_FAULTS, parseFaults, withAdministration } from "./parse-faults.ts";
export type { Administered } from "./requests.ts";
export { targetsWithoutLeaders } from "./targets-without-leaders.ts";

const LOSING_MEMBERS: readonly FaultName[] = ["corruption", "membership"];
/** Rounds draw what they drew before there were these targets: their plans give the same runs. */
const NEVER_IN_ROUNDS: readonly string[] = [
  "leader-minority",
  "leader-deaf",
] satisfies PartitionTarget[];

export interface NemesisOptions {
  readonly faults: readonly string[];
  /** Faults beside them that do not come with Faultline; left out: none. */
  readonly defined?: readonly Fault<string>[];
  readonly cluster: Cluster;
  readonly seed: Seed;
  /** The length of a round; `rounds.ts` says how many faults come in one. */
  readonly intervalMs: number;
  /** Whom to hit, by fault; left out: everything that {@link FAULTS} lists. */
  readonly targets?: Readonly<Partial<Record<string, readonly string[]>>>;
  /** Every second crash is over within milliseconds. */
  readonly quickRestarts?: boolean;
  /** The nodes of which a majority must be spared lasting harm for the system to go on; left out: all. */
  readonly voters?: readonly NodeId[];
  /** Corruption damages anything on any nodes: no system survives that for certain. */
  readonly unboundedDamage?: boolean;
  /** How the system is asked for what only it can do; absent: it cannot be asked. */
  readonly administered?: Administered | undefined;
  /** By which faults wait for leaders where there are none; left out: they do not. */
  readonly clock?: Clock | undefined;
  /** Kinds of operation that any fault may stop: scenes see to it that all others succeed under each fault; left out: none. */
  readonly mayStop?: (f: string) => boolean;
  /** See {@link CampaignOptions}. */
  readonly failoverMs?: CampaignOptions["failoverMs"];
  readonly rejoinMs?: CampaignOptions["rejoinMs"];
  readonly isSharded?: CampaignOptions["isSharded"];
  /** Whether {@link createCampaign} says when faults come; acts come by themselves all the same. */
  readonly scenes?: boolean;
  /** Each fault comes and goes at random times, as Jepsen's do, and takes no turns with others. */
  readonly flipFlops?: boolean;
}

/**
 * The packages for these faults. Whom the n-th start of each hits, and how hard, is drawn from the seed and its own name:
 * it is the same whichever others are there. When it comes depends on how many others it takes turns with.
 *
 * @throws UsageError for an unknown fault or target, and for one that is asked of a system that cannot be asked.
 */
export function createNemesisPackages(options: NemesisOptions): readonly NemesisPackage[] {
  const { defined = [], flipFlops = false, seed, intervalMs, scenes = false } = options;
  const names = faultsNamed(options.faults);
  const turns = [
    ...(scenes ? [] : TURNS.filter((name) => names.includes(name))),
    ...defined.map(({ name }) => name),
  ];
  const holds = new NodeHolds();
  const endangered = endangeredBy(options);
  const kinds = FAULTS.filter(({ name }) => names.includes(name)).map((kind) =>
    boundedBy(kind, options),
  );
  return [...kinds, ...defined].map((fault) => {
    const { name, start, stop, firstTargets } = fault;
    const drawn = fault.targets.filter((target) => !NEVER_IN_ROUNDS.includes(target));
    const targets = targetsNamed(fault, options.targets?.[name] ?? drawn);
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
      generator: fault.isAct ? drawnActs(plan) : turns.includes(name) ? faultRounds(plan) : null,
      finalGenerator: cureOf(fault),
    };
  });
}

/** When the faults of these packages come, and whom they hit, until `endMs`. */
export function createCampaign(options: NemesisOptions, endMs: number): Generator {
  const { cluster, faults: names, targets = {} } = options;
  const { voters = cluster.nodes } = options;
  const faults = FAULTS.filter(({ isAct, name }) => !isAct && names.includes(name)).map(
    (fault) => ({
      ...fault,
      targets: targets[fault.name] ?? boundedBy(fault, options).targets,
    }),
  );
  const membersChange =
    voters.length < cluster.nodes.length || LOSING_MEMBERS.some((name) => names.includes(name));
  return campaign({ ...options, endMs, faults, membersChange });
}

/** Whether it comes with a bound that systems survive, or without. */
function boundedBy(
  fault: Fault,
  { unboundedDamage }: Pick<NemesisOptions, "unboundedDamage">,
): Fault {
  return (unboundedDamage && fault.unbounded) || fault;
}

export interface ScheduledOptions {
  /** In any order; those of one kind must not overlap. */
  readonly faults: readonly ScheduledFault[];
  readonly cluster: Cluster;
  readonly seed: Seed;
  /** By which disks stall before crashes that say so; left out: they do not. */
  readonly clock?: Clock;
  /** See {@link NemesisOptions}. */
  readonly unboundedDamage?: boolean;
  /** Faults that last so long are never stopped, but for the cure; left out: each is stopped in its time. */
  readonly endMs?: number;
  readonly administered?: Administered | undefined;
}

/**
 * The packages that do exactly these faults at these times. Each kind has its lane, as always, and the same cure at the
 * end.
 */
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
      generator: fault.isAct
        ? scheduledActs({ lane: name, start, acts: own })
        : scheduledFaults({ lane: name, start, stop, faults: own, endMs }),
      finalGenerator: cureOf(fault),
    };
  });
}

/** A system may need a while after the other faults before it takes a request. */
const MOST_RESTORE_ATTEMPTS = 20;

function cureOf({ name, stop, isAct }: Fault<string>): Generator {
  return isAct ? cureUntilHealed(name, stop, MOST_RESTORE_ATTEMPTS) : cureUntilHealed(name, stop);
}

/** Whom corruption may hit in this run. Rounds do not ask: their plans give the runs that they always gave. */
function endangeredBy(options: NemesisOptions): readonly NodeId[] | null {
  const { cluster, faults, scenes, seed, voters } = options;
  if (!scenes) return null;
  if (!faults.includes("corruption")) return [];
  const { nodes } = cluster;
  return drawVictims(nodes, voters ?? nodes, random(seed, "corruption", "victims"));
}

function targetsNamed(
  { name, targets: known }: Fault<string>,
  targets: readonly string[],
): readonly string[] {
  if (targets.length === 0) {
    throw new UsageError(`The fault '${name}' is given no targets`, {
      hint: `It has ${known.join(", ")}.`,
    });
  }
  for (const target of targets) {
    if (!known.includes(target)) throw unknownName(`target of '${name}'`, target, known);
  }
  return targets;
}
