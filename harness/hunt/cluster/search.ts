// Chooses the runs of a cluster's hunt, and learns from them. It starts no node, and knows no server and no bug.

import { ranges, type Workload } from "../../../workloads/registry.ts";
import type { Capabilities } from "../../cluster/cluster.ts";
import type { Phase } from "../../core/faults/episodes.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import { KEYS_PER_GROUP, suitsSpares, withGroups } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { random } from "../../core/random.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { commandToReplay } from "../replay/command-to-replay.ts";
import { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import { learnFrom } from "./feedback.ts";
import { firstStartCrashes } from "./first-start.ts";
import {
  type GroupLoad,
  LEAST_SCALE,
  type LoadSituation,
  loneLoad,
  mainWorkload,
  nextScale,
  nextTableScale,
  phaseLoad,
  steadyLoads,
} from "./loads.ts";
import type { Observation } from "./observe.ts";
import type { PlannedPhase } from "./phases.ts";
import { Races, withSites } from "./races.ts";
import { chooseCluster, usualPlan, withGivenLoad, workloadsOf } from "./search-space.ts";
import type { Knowledge } from "./store.ts";
import { type TimeLeft, Timetable } from "./timetable.ts";
import { TRIED } from "./untried.ts";
import { chooseLatency, hasLongLag, inVolleys, UNPACED_RATE } from "./virtual-load.ts";
import { endsWithRestart } from "./virtual-phase.ts";

export interface PlannedRun {
  readonly plan: Plan;
  readonly phases: readonly PlannedPhase[];
  /** Whether it is the first of this hunt. */
  readonly isFirst: boolean;
}

/** The cluster and the main workload of a run. */
interface Outline {
  /** The plan without its episodes and its groups of clients. */
  readonly base: Plan;
  readonly loads: LoadSituation;
  readonly main: Workload;
  /** Whether the main workload has the run to itself. */
  readonly isAlone: boolean;
}

/**
 * After dropped packets, TCP's backoff keeps a node away for up to as long again. It then misses the next election of
 * a chain, in which its old messages would do most harm.
 */
const HELD_PACKETS_SHARE = 3 / 4;

export class Search {
  readonly workloads: readonly string[];
  readonly isAudited: boolean;
  /** The faults that are possible in some run. */
  readonly faults: Set<FaultName>;
  /** The number of behaviors that no earlier hunt had reached, over time. */
  readonly curve: { readonly atMs: number; readonly total: number }[] = [];
  readonly #hunt: ClusterHunt;
  readonly #capabilities: Capabilities;
  readonly #knowledge: Knowledge;
  readonly #timetable: Timetable;
  readonly #races: Races;
  readonly #firstSeed: number;
  #count = 0;
  #scale = 1;
  #tableScale = 1;

  constructor(hunt: ClusterHunt, capabilities: Capabilities, knowledge: Knowledge) {
    this.#timetable = new Timetable(hunt, knowledge);
    this.#hunt = hunt;
    this.#capabilities = capabilities;
    this.#knowledge = knowledge;
    this.#firstSeed = hunt.run.seed ?? knowledge.nextSeed;
    const usual = usualPlan(hunt, capabilities);
    this.#races = new Races(hunt, capabilities, usual);
    const { audited, workloads } = workloadsOf(hunt, usual);
    this.workloads = [...new Set([...workloads, audited].flatMap((it) => it?.name ?? []))];
    this.isAudited = audited !== undefined;
    this.faults = new Set(usual.faults);
    // A fault that the user named must take effect in this hunt.
    if (!usual.optionalFaults)
      for (const fault of usual.faults) delete knowledge.choices[`${TRIED}: ${fault}`];
  }

  /** The faults that the next run leaves out, because a cluster got stuck after them. */
  get restingFaults(): readonly FaultName[] {
    const used = this.#timetable.resting.without([...this.faults]);
    return [...this.faults].filter((it) => !used.includes(it));
  }

  next(time: TimeLeft): PlannedRun {
    const { commandFor, run } = this.#hunt;
    const isFirst = this.#count === 0;
    const seed = this.#firstSeed + this.#count++;
    this.#knowledge.nextSeed = Math.max(this.#knowledge.nextSeed, seed + 1);
    const { phases, plan } = this.#races.isDue(seed - this.#firstSeed)
      ? this.#races.plan(
          seed,
          new Choices(this.#knowledge.choices, random(seed, "search", "races")),
        )
      : this.#withFaults(seed, time, isFirst);
    const reproduce = commandFor?.(seed) ?? commandToReplay(plan, run.out);
    return { isFirst, phases, plan: { ...plan, reproduce } };
  }

  #withFaults(seed: number, time: TimeLeft, isFirst: boolean): Omit<PlannedRun, "isFirst"> {
    const outline = this.#outlineOf(seed);
    for (const fault of outline.base.faults) this.faults.add(fault);
    const timetable = this.#timetable.fill(outline.base, outline.main.name, time, isFirst);
    const faulty = this.#simulated(timetable.faulty, outline.loads.choices);
    const { phases, plan } = this.#withClients(outline, { ...timetable, faulty });
    return { phases, plan: withSites(plan, this.#hunt) };
  }

  #outlineOf(seed: number): Outline {
    const hunt = this.#hunt;
    const { system } = hunt.subject;
    const choices = new Choices(this.#knowledge.choices, random(seed, "search", "run"));
    const cluster = chooseCluster(hunt, choices, this.#knowledge.runs === 0);
    const sized = usualPlan(hunt, this.#capabilities, cluster);
    // Maelstrom's default rate is too low for a search.
    const rate = sized.binary ? 50 : sized.rate;
    const loads: LoadSituation = {
      ...workloadsOf(hunt, sized),
      choices,
      nodeCount: traitsOf(system).clientNodes(sized.nodes).length,
      scale: this.#scale,
      tableScale: sized.driver === "sim" ? LEAST_SCALE : this.#tableScale,
      isSimulated: sized.driver === "sim",
      rate: Math.min(rate, Math.ceil(this.#scale * rate)),
      shapes: system.loadShapes ?? [],
      allowsSpares: this.#scale === 1 && needsSpares(hunt, sized),
    };
    // If workloads cannot share a run, the audited one takes turns with the others.
    const isAuditsTurn =
      !mayShare(hunt, sized) && loads.audited && (hunt.run.audit || choices.share("audit", 0.5));
    const main = (isAuditsTurn && loads.audited) || mainWorkload(loads, mayShare(hunt, sized));
    const isAlone = main.keys === undefined || !mayShare(hunt, sized);
    const audited = isAlone && main !== loads.audited ? undefined : loads.audited;
    const flags = {
      ...cluster,
      seed,
      workload: (audited ?? main).name,
      audit: audited !== undefined,
    };
    return { base: usualPlan(hunt, this.#capabilities, flags), isAlone, loads, main };
  }

  /** Adds what only the simulator can afford or vary. */
  #simulated(plan: Plan, choices: Choices): Plan {
    const { audit, driver } = plan;
    if (driver !== "sim") return plan;
    const { latency, latencyDist } = this.#hunt.fixed;
    const chosen = chooseLatency(plan, this.#timetable.measuredFailoverMs(plan), choices);
    return {
      ...plan,
      ...(latency === undefined && {
        latency: latencyDist ? { ...chosen, kind: this.#hunt.run.latencyDist } : chosen,
      }),
      ...firstStartCrashes(plan, this.#hunt, this.#knowledge),
      ...(choices.share("held packets", HELD_PACKETS_SHARE) && { holdsPackets: true }),
      ...(audit && {
        audit: {
          ...audit,
          betweenEpisodes: true,
          ...(endsWithRestart(plan) && { followsRestart: true }),
        },
      }),
    };
  }

  /** Some clients work throughout the run, and most phases add their own. */
  #withClients(
    { base, isAlone, loads, main }: Outline,
    { faulty, phases }: ReturnType<Timetable["fill"]>,
  ): Omit<PlannedRun, "isFirst"> {
    const { choices } = loads;
    const whole = { fromMs: 0, untilMs: faulty.timeLimitMs };
    // A simulated hunt has many runs, but few long lags.
    const isRare = !loads.isSimulated || hasLongLag(faulty);
    const steady = isAlone ? [loneLoad(loads, main, base)] : steadyLoads(loads, main, isRare);
    const isThin = phases[0]?.theme === "mixed" && this.#hunt.fixed.rate === undefined;
    if (isThin && main.keys !== undefined) {
      const failoverMs = this.#timetable.measuredFailoverMs(base);
      const paced = inVolleys(faulty, steady, { ...loads, failoverMs, mayAdd: !isAlone });
      const groups = paced.loads.map((load) => withGivenLoad(load, base, this.#hunt));
      return {
        plan: this.#grouped(paced.plan, groups),
        phases: phases.map((it) => ({ ...it, workloads: steady.map((load) => load.workload) })),
      };
    }
    const added = phases.map((it) => {
      // An overloaded cluster fails over slowly.
      if (isAlone || (it.theme === "generated" && choices.share("steady load only", 0.5)))
        return null;
      const load = phaseLoad(loads, it.theme, it.needsBurst);
      // A whole phase at an extreme rate would take a simulation minutes.
      return load && loads.isSimulated ? { ...load, rate: Math.min(load.rate, loads.rate) } : load;
    });
    const timed = [
      ...steady.map((load) => ({ ...load, ...whole })),
      ...phases.flatMap(({ fromMs, untilMs }, at) =>
        added[at] ? { ...added[at], fromMs, untilMs } : [],
      ),
    ].map((load) => withGivenLoad(load, base, this.#hunt));
    const plan =
      main.keys === undefined || base.overload
        ? withLoad(faulty, timed[0], isThin)
        : this.#grouped(faulty, timed);
    return {
      plan,
      phases: phases.map((it, at) => ({
        ...it,
        workloads: [...steady, added[at]].flatMap((load) => load?.workload ?? []),
      })),
    };
  }

  /** @param nowMs the time since the start of the hunt. */
  learn(run: PlannedRun, observation: Observation, nowMs: number): void {
    this.#races.hasSites ||= observation.stalls !== undefined;
    // Stalls distort the pace of the system, and may be why an episode reached something new.
    if (run.plan.stepper?.sites?.stalls) return;
    // Faults that the user has timed may be meant to stop most requests, and a hunt without faults aims for conflicts.
    if (run.plan.phases && run.plan.faults.length > 0 && this.#hunt.fixed.rate === undefined)
      this.#scale = nextScale(this.#scale, observation);
    this.#tableScale = nextTableScale(this.#tableScale, run.plan, observation);
    this.#timetable.learn(run.plan, observation);
    for (const atMs of learnFrom(this.#knowledge, run, observation))
      this.curve.push({
        atMs: Math.max(
          this.curve.at(-1)?.atMs ?? 0,
          Math.min(nowMs, nowMs - observation.workMs + atMs),
        ),
        total: this.curve.length + 1,
      });
  }

  /** Gives the choices of a run that taught nothing another turn. */
  abandon({ phases }: PlannedRun): void {
    for (const choices of phases.flatMap((it) => it.choices)) choices.retry(1);
  }

  /** `check` does not load a user's configuration, so each group stores its models. */
  #grouped(plan: Plan, loads: readonly (GroupLoad & Pick<Phase, "fromMs" | "untilMs">)[]): Plan {
    const groups = loads.map((load, at) => {
      const models = modelsOf(this.#hunt, plan, load.workload);
      const isAudited = plan.audit && [plan.workload, ranges.name].includes(load.workload);
      return {
        ...load,
        firstKey: at * KEYS_PER_GROUP,
        ...(models && { models }),
        ...(isAudited && { isAudited }),
      };
    });
    return withGroups(plan, groups);
  }
}

function modelsOf({ run, subject }: ClusterHunt, plan: Plan, workload: string) {
  if (run.consistencyModels) return plan.consistencyModels;
  return subject.system.claimOf(plan.settings, workload, plan.serverVersion).models;
}

/** Sequential consistency allows the stale reads that spare clients look for, and their many sessions can leave it undecided. */
function needsSpares(hunt: ClusterHunt, plan: Plan): boolean {
  const models = modelsOf(hunt, plan, plan.workload);
  const isOnlySequential = models?.includes("sequential") && !models.includes("linearizable");
  return hunt.fixed.concurrency === undefined && suitsSpares(plan) && !isOnlySequential;
}

/** A given total of clients, operations or keys cannot be spread over groups that come and go. */
function mayShare({ fixed }: ClusterHunt, { availability, overload, thresholds }: Plan): boolean {
  const totals = [
    fixed.rate,
    fixed.concurrency,
    fixed.keyCount,
    availability,
    overload,
    thresholds,
  ];
  return totals.every((it) => it === undefined);
}

function withLoad(plan: Plan, load: GroupLoad | undefined, isThin: boolean): Plan {
  if (load === undefined || plan.overload) return plan;
  const { concurrency, keyCount, rate } = load;
  // Only a group has volleys.
  return {
    ...plan,
    concurrency,
    keyCount,
    rate: isThin ? Math.min(plan.rate, UNPACED_RATE) : rate,
  };
}
