import { type Cluster, runsRealPrograms } from "../cluster/cluster.ts";
import { UsageError } from "../core/errors.ts";
import type { Phase } from "../core/faults/episodes.ts";
import type { FaultAim, FaultName } from "../core/faults/faults.ts";
import type { ScheduledFault } from "../core/faults/schedule.ts";
import type { Generator } from "../generator/generator.ts";
import { any } from "../generator/index.ts";
import { aiming, checkAim } from "./aim/aim.ts";
import { isAimed } from "./aim/fault-list.ts";
import { roleTargets } from "./aim/role-targets.ts";
import { type EpisodeOptions, inEpisodes } from "./episodes/interpreter.ts";
import { inPhases } from "./episodes/phases.ts";
import { forSingleRun, type SingleRunOptions } from "./episodes/single-run/single-run.ts";
import type { Fault, NemesisContext } from "./fault.ts";
import { FINAL_HEAL } from "./faults/partition/partition-nemesis.ts";
import { FAULTS, TURNS } from "./faults/registry.ts";
import { NodeHolds } from "./node-holds.ts";
import type { Nemesis, NemesisPackage } from "./package.ts";
import { faultsNamed } from "./parse-faults.ts";
import { aimed, atChosenIo } from "./policies/aimed.ts";
import { adminOperations, flipFlop, maintenanceInTurn } from "./policies/random.ts";
import { replay } from "./policies/replay.ts";
import { inRounds, roundOf } from "./policies/rounds.ts";
import { triggered } from "./policies/triggered.ts";
import { pickVictims, victimStream } from "./processes/victims.ts";
import type { Failovers } from "./scheduler/failovers.ts";
import type { LeaderWatch } from "./scheduler/leader-watch.ts";
import type { Policy } from "./scheduler/policy.ts";
import type { RejoinGate } from "./scheduler/rejoin.ts";
import { faultScheduler, finalHeal, type Waits } from "./scheduler/scheduler.ts";
import { needsLeader } from "./targets.ts";
import type { IoSearch } from "./triggers/io-sampler.ts";
import { atIoEvents, IO_FAULTS } from "./triggers/io-triggers.ts";
import type { Triggers } from "./triggers/triggers.ts";

export type { Administered } from "./admin-requests.ts";
export { FAULTS } from "./faults/registry.ts";
export { DEFAULT_FAULTS, parseFaults, withAdministration } from "./parse-faults.ts";

/** What the faults of a run act on. */
export interface FaultSetting extends Omit<NemesisContext, "endangered" | "holds"> {
  /** Allow any kind of corruption on any node. No system is guaranteed to survive this. */
  readonly unboundedDamage?: boolean;
  /** Default: a fault does not wait for nodes to be ready. */
  readonly rejoin?: RejoinGate | null;
  /** Default: the system has no leaders. */
  readonly failovers?: Failovers | null;
  /** Default: each fault asks the nodes for their leader. */
  readonly leaders?: LeaderWatch | null;
  /** Default: no fault waits for a trigger. */
  readonly triggers?: Triggers | null;
  /** Whether faults wait for I/O events. Naming the events takes time. Default: false. */
  readonly ioFaults?: boolean;
  readonly ioSearch?: IoSearch | undefined;
}

export interface NemesisOptions
  extends FaultSetting,
    Pick<
      EpisodeOptions,
      "gate" | "isOverAfter" | "onDone" | "onUnhealed" | "startMs" | "toleratedOutageMs"
    >,
    Pick<Fault, "operations">,
    Pick<Waits, "operationWaitMs">,
    Omit<SingleRunOptions, "endNs" | "failovers" | "faults" | "membersChange" | "roleNames"> {
  readonly faults: readonly string[];
  /** Additional user-defined faults. Default: none. */
  readonly defined?: readonly Fault<string>[];
  /** The entries of the user's fault list, for each fault that has an aimed entry. Default: none. */
  readonly aims?: readonly (FaultAim & { readonly fault: string })[];
  /** Replaces all other policies. Its faults must be among `faults`. */
  readonly phases?: readonly Phase[] | undefined;
  /** When the fault phase ends. Default: never. */
  readonly endNs?: SingleRunOptions["endNs"];
  /** The targets to choose from for each fault. Default: those listed in {@link FAULTS}. */
  readonly targets?: Readonly<Partial<Record<string, readonly string[]>>>;
  /** Restart nodes within milliseconds after about half of the crashes. */
  readonly quickRestarts?: boolean;
  /** Each fault is injected only once, so no target gets to be first. */
  readonly injectsOnce?: boolean;
  /** Start and stop each fault at independent random times, as Jepsen does, instead of taking turns. */
  readonly flipFlops?: boolean;
}

/** The packages of a run's faults, and the scheduler of those that have no generator of their own. */
export interface Nemeses {
  readonly nemeses: readonly NemesisPackage[];
  readonly scheduler: Generator | null;
}

/**
 * Gives each fault its policy. Admin operations and aimed faults are scheduled independently. Other built-in faults run
 * in episodes if `usesEpisodes` is set, and the rest take turns in rounds. The nodes and severity of a fault's n-th
 * injection depend only on the seed and the fault's name, not on the other faults.
 * @throws UsageError for an unknown fault or target, or an admin operation that the system does not support.
 */
export function createNemeses(given: NemesisOptions): Nemeses {
  const options = { endNs: () => Number.POSITIVE_INFINITY, failovers: null, ...given };
  const {
    cluster,
    defined = [],
    operationWaitMs = 0,
    roles = {},
    usesEpisodes,
    voters = cluster.nodes,
  } = options;
  const names = faultsNamed(options.faults);
  const builtIn = FAULTS.filter(({ name }) => names.includes(name)).map((it) =>
    boundedBy(it, options),
  );
  const faults = [...builtIn, ...defined].map((fault) => withTargets(fault, options));
  const free = faults.filter((it) => !it.isAdminOperation && !it.aims?.some(isAimed));
  const staged = free.filter(({ name }) => usesEpisodes && names.some((it) => it === name));
  const builtInTurns = TURNS.filter((name) => names.includes(name));
  const turns = [...builtInTurns, ...defined.map(({ name }) => name)].filter((name) =>
    free.some((fault) => fault.name === name && !staged.includes(fault)),
  );
  const endangered = builtIn.some(({ isLasting }) => isLasting)
    ? pickVictims(cluster.nodes, voters, victimStream(options.seed))
    : [];
  const context = { ...options, holds: new NodeHolds(), endangered };
  if (options.phases)
    return {
      nemeses: faults.map((fault) => packageOf(fault, null, context)),
      scheduler: faultScheduler(inEpisodes(inPhases(options.phases), options), {
        failovers: options.failovers,
      }),
    };
  // A package's own generator sees only its lane, so one that waits for operations joins the scheduler.
  const waiting = faults.filter(
    (it) => operationWaitMs > 0 && !it.isAdminOperation && !it.isCrash && !staged.includes(it),
  );
  const scheduled = [...staged, ...waiting];
  const nemeses = faults.map((fault) =>
    packageOf(fault, scheduled.includes(fault) ? null : policyOf(fault, turns, options), context),
  );
  if (scheduled.length === 0) return { nemeses, scheduler: null };
  const membersChange =
    voters.length < cluster.nodes.length || faults.some((it) => it.losesMembers);
  const roleNames = Object.keys(roles).length > 1 ? Object.keys(roles) : undefined;
  const shape = { ...options, faults: staged, membersChange, roleNames };
  const policy = inEpisodes(forSingleRun(shape), { ...options, onUnhealed: undefined });
  const policies = [policy, ...waiting.map((fault) => policyOf(fault, turns, options))];
  return { nemeses, scheduler: any(...policies.map((it) => faultScheduler(it, options))) };
}

/**
 * Creates packages that inject exactly these faults at the given times. Faults of the same type must not overlap.
 * @param endMs see {@link replay}.
 */
export function createScheduledPackages(
  faults: readonly ScheduledFault[],
  setting: FaultSetting,
  endMs?: number,
): readonly NemesisPackage[] {
  const ioFaults = faults.some(({ at }) => at !== undefined);
  const context = { ...setting, holds: new NodeHolds(), ioFaults };
  return FAULTS.flatMap((kind) => {
    const own = faults.filter(({ fault }) => fault === kind.name);
    return own.length === 0
      ? []
      : packageOf(boundedBy(kind, setting), replay(kind, own, endMs), context);
  });
}

/** Creates the fault's nemesis, which also accepts roles and nodes as targets, and records failovers. */
export function nemesisOf(fault: Fault<string>, context: NemesisContext & FaultSetting): Nemesis {
  // Admin operations and crash points verify a change of leader, so they ask the nodes.
  const leaders = fault.isAdminOperation || fault.name === "crash-point" ? null : context.leaders;
  const own = fault.create(leaders ? { ...context, cluster: leaders.cluster } : context);
  const waiting = context.ioFaults ? atIoEvents(fault, own, context, context.ioSearch) : own;
  const nemesis = aiming(fault, waiting, layoutOf(context));
  const watched = context.failovers?.watch(fault, nemesis) ?? nemesis;
  const guarded = context.rejoin?.guard(fault, watched) ?? watched;
  return context.triggers?.watch(fault, guarded) ?? guarded;
}

function packageOf(
  fault: Fault<string>,
  policy: Policy | null,
  context: NemesisContext & FaultSetting,
): NemesisPackage {
  const probesLater = fault.name === "partition" && context.cluster.driver !== "sim";
  return {
    name: fault.name,
    nemesis: nemesisOf(fault, context),
    generator: policy && faultScheduler(policy, { failovers: context.failovers ?? null }),
    finalGenerator: finalHeal(fault, probesLater ? FINAL_HEAL : null),
  };
}

function policyOf(
  fault: Fault<string>,
  turns: readonly string[],
  options: NemesisOptions & Pick<SingleRunOptions, "endNs" | "failovers">,
): Policy {
  const { aims = [], flaps = false, isAdminOperation, isCrash = false, name: lane } = fault;
  if (isAdminOperation) {
    const { operations = [] } = options;
    if (lane === "maintenance") return maintenanceInTurn({ ...fault, operations }, options);
    const targets = aims.flatMap(({ target }) => target ?? fault.targets);
    return adminOperations(aims.length === 0 ? fault : { ...fault, targets }, options);
  }
  const { triggers } = options;
  if (triggers && aims.some(({ after }) => after !== undefined))
    return triggered(fault, aims, { ...options, triggers });
  const ioTargets = ioTargetsOf(fault, options);
  if (ioTargets) return atChosenIo(fault, ioTargets, options);
  if (aims.some(isAimed)) return aimed(fault, aims, options);
  if (options.flipFlops) return inRounds(fault, options, (n) => flipFlop(lane, options, n));
  const isBrief = isCrash && options.quickRestarts === true;
  const plan = {
    ...options,
    lane,
    isBrief,
    flaps,
    turn: turns.indexOf(lane),
    turnCount: turns.length,
  };
  return inRounds(fault, options, (n) => roundOf(plan, n));
}

/** The targets of a fault that waits for I/O events: the user's, or the roles that the plan names. Null if it does not wait. */
function ioTargetsOf(
  { aims = [], name, targets }: Fault<string>,
  { ioFaults, ioSearch, roles = {} }: NemesisOptions,
): readonly string[] | null {
  if (!ioFaults || !IO_FAULTS[ioSearch ?? "writes"].some((it) => it === name)) return null;
  if (ioSearch === undefined) return aims.some(isAimed) ? null : [];
  if (aims.some(({ target: _, ...rest }) => isAimed(rest))) return null;
  if (aims.some(isAimed)) return aims.map(({ target = "one" }) => target);
  return targets.length === 1 ? targets.filter((it) => isRoleTarget(it, roles)) : [];
}

function isRoleTarget(target: string, roles: object = {}): boolean {
  return Object.hasOwn(roles, target.replace(/\.one$/, ""));
}

/** Selects the fault's unbounded variant if the options request it and the fault has one. */
function boundedBy(fault: Fault, { unboundedDamage }: FaultSetting): Fault {
  return (unboundedDamage && fault.unbounded) || fault;
}

/** The fault with the targets that this run chooses from. It still accepts all of its own. */
function withTargets(fault: Fault<string>, options: NemesisOptions): Fault<string> {
  const { name, otherTargets = [], targets: usual } = fault;
  const { nodes } = options.cluster;
  // A single node has no followers. The simulator keeps that target, so that its seeds keep their runs.
  const possible =
    nodes.length === 1 && runsRealPrograms(options.cluster) && usual.length > 1
      ? usual.filter((it) => it !== "followers")
      : usual;
  const targets = options.targets?.[name] ?? possible;
  if (targets.length === 0)
    throw new UsageError(`The fault '${name}' has an empty list of targets`, {
      hint: `Choose at least one of: ${usual.join(", ")}.`,
    });
  const layout = layoutOf(options);
  const aims = fault.aims ?? options.aims?.filter((aim) => aim.fault === name) ?? [];
  for (const aim of [...targets.map((target) => ({ target })), ...aims])
    checkAim(fault, aim, layout);
  const firstTargets = options.injectsOnce ? [] : fault.firstTargets;
  const limited = {
    ...fault,
    aims,
    firstTargets,
    targets,
    otherTargets: [...usual, ...otherTargets],
  };
  // A planted bug can name the roles that expose it.
  if (targets.every((target) => isRoleTarget(target, layout.roles))) return limited;
  return { ...limited, targets: roleTargets(limited, layout) };
}

function layoutOf({
  cluster: { nodes },
  roles,
}: { cluster: Cluster } & Pick<FaultSetting, "roles">) {
  return roles ? { nodes, roles } : { nodes };
}

/** The targets of each fault that remain usable in a system that does not report leaders. */
export function targetsWithoutLeaders(
  faults: readonly FaultName[],
): Readonly<Partial<Record<FaultName, readonly string[]>>> {
  const kinds = FAULTS.filter(({ name }) => faults.includes(name));
  return Object.fromEntries(
    kinds.map(({ name, targets }) => [name, targets.filter((target) => !needsLeader(target))]),
  );
}
