import { UsageError } from "../../core/errors.ts";
import { MOST } from "../../core/plans/limits.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Seed } from "../../core/random.ts";
import { assertStartable } from "../../drivers/planning.ts";
import { argumentsOf, faultlineCommand } from "../../options/command-line.ts";
import { HUNT_FLAGS } from "../../options/hunt-options.ts";
import { mapOptions } from "../../options/option.ts";
import { aimedTimeMs } from "../../run/plan/fault-timing.ts";
import { planOf } from "../../run/plan/plan.ts";
import { type RunFlags, repeatedOf } from "../../run/plan/run-request.ts";
import { simCapabilities } from "../../simulator/simulator.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { PlantedBug, System } from "../../system/system.ts";
import { DEFAULT_RUN_TIME_MS, type HuntFlags } from "../hunt-request.ts";
import { listedWorkloads } from "../subject.ts";
import { withFixedOptions } from "./fixed-options.ts";
import { FOCUS_EVERY, withFocus } from "./service-focus.ts";
import { SERVICE_RUN_TIME_MS, servicePlan } from "./service-plan.ts";
import { type DrawSettings, swarmPlan } from "./swarm.ts";

/** Enough attempts, with the pauses between them, to outlast a leader election. */
const MAX_COPIES = 8;

/**
 * Returns a function from seed to plan. A plan depends only on the flags and the seed.
 * @throws UsageError for an unknown name in the flags.
 */
export function huntPlans(flags: HuntFlags, startedAt: Date): (seed: Seed) => Plan {
  const ofDefault = workloadPlans(flags, startedAt);
  const others = huntedWorkloads(flags)
    .slice(1)
    .map((workload) => workloadPlans({ ...flags, run: { ...flags.run, workload } }, startedAt));
  return (seed) => {
    // The turns shift in each round of focuses, so that every workload meets every focus.
    const turn = ((seed - 1) % FOCUS_EVERY) + Math.floor((seed - 1) / FOCUS_EVERY);
    return (others[(turn % (others.length + 1)) - 1] ?? ofDefault)(seed);
  };
}

/** The workloads that take turns, default first: all that a service lists and that accept the options. */
export function huntedWorkloads(flags: HuntFlags): readonly string[] {
  const { run, subject } = flags;
  const planWith = (given: RunFlags): Plan => usualPlan({ ...flags, run: given }, new Date());
  if (!traitsOf(subject.system).isOpaque || run.bugs.length > 0) return [];
  return (listedWorkloads(run, subject, planWith(run).settings) ?? []).filter((workload) => {
    try {
      planWith({ ...run, workload });
      return true;
    } catch (thrown) {
      if (thrown instanceof UsageError) return false;
      throw thrown;
    }
  });
}

function workloadPlans(flags: HuntFlags, startedAt: Date): (seed: Seed) => Plan {
  const system = huntedSystem(flags);
  const planted = system.bugs.filter(({ name }) => flags.run.bugs.includes(name));
  const run = withBugDefaults(flags.run, planted);
  const usual = usualPlan({ ...flags, run }, startedAt);
  const isService = traitsOf(system).isOpaque;
  const defaultMs = isService ? SERVICE_RUN_TIME_MS : DEFAULT_RUN_TIME_MS;
  // Even the shortest run fits the durations of aimed faults.
  const runTimeMs =
    flags.runTimeMs ?? Math.max(runTimeOf(planted) ?? defaultMs, 3 * aimedTimeMs(usual));
  const base = {
    ...withTargets(withCopies(usual, system), planted),
    timeLimitMs: runTimeMs,
    scenes: false,
    // The user of a hunt has chosen the simulator, and each seed uses only some faults anyway.
    leftOutFaults: usual.optionalFaults ? [] : usual.leftOutFaults,
  };
  const latency = planted.find((bug) => bug.latency)?.latency;
  const drawSettings = settingsSampler(base, system);
  const ending =
    usual.audit || planted.some((bug) => bug.showsInTheEnd) ? HEALED : endingOf(system);
  const fixedNodes = run.nodeCount === undefined ? null : base.nodes;
  const isTimed = runTimeMs !== defaultMs || flags.fixed.rate !== undefined;
  const drawn = (seed: Seed): Plan =>
    isService
      ? servicePlan(base, seed, drawSettings, system, fixedNodes)
      : swarmPlan(base, seed, drawSettings, fixedNodes);
  return (seed) => {
    const plan = { ...withinClaim(drawn(seed), system), ...(latency && { latency }), ...ending };
    const reproduce = reproduceCommand({ ...flags, run, runTimeMs }, seed, defaultMs);
    const focused = isService
      ? withFocus(plan, { base, system, ioFaults: flags.ioFaults, isTimed })
      : plan;
    return { ...withFixedOptions(focused, usual, flags), reproduce };
  };
}

/** The nodes that some seed of the hunt may kill. */
export function killableNodes(flags: HuntFlags): Plan["nodes"] {
  const { aimedFaults = [], faults, nodes, roles = {} } = usualPlan(flags, new Date());
  const aims = aimedFaults.filter(({ fault }) => fault === "kill");
  if (aims.length === 0) return faults.includes("kill") ? nodes : [];
  const named = aims.flatMap(({ target }) =>
    target ? (roles[target.replace(/\.one$/, "")] ?? target) : nodes,
  );
  return nodes.filter((node) => named.includes(node));
}

/** The plan that `run` makes of the flags. A hunt has its own run time, so no duration of a fault is too long for it. */
function usualPlan({ run, subject: { system, workload } }: HuntFlags, startedAt: Date): Plan {
  const unlimited = { ...run, timeLimit: MOST.timeLimitS };
  return planOf(unlimited, 0, startedAt, simCapabilities(system), system, workload);
}

/** The system of a hunt. @throws UsageError if the simulator cannot run it. */
export function huntedSystem({ subject }: Pick<HuntFlags, "subject">): System {
  assertStartable(subject.system, "sim");
  return subject.system;
}

/** Takes settings, workload and faults from the first planted bug that specifies each, unless the user set them. */
export function withBugDefaults(run: RunFlags, planted: readonly PlantedBug[]): RunFlags {
  const first = planted.find((bug) => bug.settings);
  const settings = first?.otherWorkloads?.[run.workload ?? ""] ?? first?.settings ?? {};
  const workload = run.workload ?? planted.find((bug) => bug.workload !== undefined)?.workload;
  const faults = planted.find((bug) => bug.faults)?.faults;
  return {
    ...run,
    ...(workload === undefined ? {} : { workload }),
    ...(faults === undefined || run.faults !== "all" ? {} : { faults: faults.join(",") || "none" }),
    settings: Object.keys(run.settings).length > 0 ? run.settings : settings,
  };
}

/** Disables background message loss for a system that does not tolerate the packet fault. */
function withinClaim(plan: Plan, { claimOf }: System): Plan {
  const { tolerates } = claimOf(plan.settings);
  return tolerates.includes("packet") ? plan : { ...plan, lossPpm: 0 };
}

function runTimeOf(planted: readonly PlantedBug[]): number | undefined {
  return planted.find((bug) => bug.runTimeMs !== undefined)?.runTimeMs;
}

function withTargets(plan: Plan, planted: readonly PlantedBug[]): Plan {
  const named = planted.find((bug) => bug.faultTargets)?.faultTargets;
  return named === undefined ? plan : { ...plan, faultTargets: { ...plan.faultTargets, ...named } };
}

/** Heal all faults before the final reads, and skip the liveness check. */
const HEALED = { livenessMs: 0 } satisfies Partial<Plan>;

/** The liveness check heals only a majority, so it is skipped for systems that need more nodes than that. */
function endingOf(system: System): Partial<Plan> {
  const { servesWhenWhole = "majority" } = system;
  return servesWhenWhole === "majority" && !traitsOf(system).isOpaque ? {} : HEALED;
}

/** Lets clients retry requests if the system executes each request at most once. */
function withCopies(plan: Plan, { deduplicatesRequests = false }: System): Plan {
  return deduplicatesRequests ? { ...plan, requestCopies: MAX_COPIES } : plan;
}

/** Samples random settings, overridden by the user's. If the combination is invalid, uses only the user's. */
function settingsSampler(
  { settings: fixed }: Plan,
  { checkSettings, drawSettings = () => ({}) }: System,
): DrawSettings {
  return (stream, nodeCount) => {
    const settings = { ...drawSettings(stream, nodeCount), ...fixed };
    try {
      checkSettings(settings);
      return settings;
    } catch (thrown) {
      if (thrown instanceof UsageError) return fixed;
      throw thrown;
    }
  };
}

function reproduceCommand(flags: HuntFlags, seed: Seed, defaultMs: number): string {
  const { commandFor, fixed, ioFaults, run, runTimeMs } = flags;
  if (commandFor) return commandFor(seed);
  const runTime = runTimeMs === null || runTimeMs === defaultMs ? undefined : runTimeMs / 1_000;
  // With a version, a hunt of a server would go to real nodes.
  const on = run.settings.version === undefined ? undefined : run.on;
  const values = repeatedOf({ ...run, ...fixed, ioFaults, runTime, on });
  const changed = argumentsOf(
    HUNT_FLAGS,
    values,
    mapOptions(HUNT_FLAGS, (it) => it.default),
  );
  return faultlineCommand(["hunt", ...changed, "--seeds", "1", "--seed", String(seed)]);
}
