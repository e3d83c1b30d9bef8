// Chooses the runs of a hunt on real nodes, and learns from them. It starts no node, and knows no server and no bug.

import type { Capabilities } from "../../cluster/cluster.ts";
import type { Phase } from "../../core/faults/episodes.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import { KEYS_PER_GROUP, suitsSpares, withGroups } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { random } from "../../core/random.ts";
import { median } from "../../core/values/statistics.ts";
import { assumedFailoverMs } from "../../nemesis/episodes/timing.ts";
import { replicasOf } from "../../run/system-shape.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { commandToReplay } from "../replay/command-to-replay.ts";
import { Choices } from "./choices.ts";
import { learnFrom, variation } from "./feedback.ts";
import {
  type GroupLoad,
  type LoadSituation,
  loneLoad,
  mainWorkload,
  phaseLoad,
  steadyLoads,
} from "./loads.ts";
import type { Observation } from "./observe.ts";
import {
  choosePhase,
  PHASE_MS,
  type PlannedPhase,
  SHARES,
  type Situation,
  TRIED,
} from "./phases.ts";
import type { RealHunt } from "./real-request.ts";
import { chooseCluster, faultsFor, usualPlan, withGivenLoad, workloadsOf } from "./search-space.ts";
import type { Knowledge } from "./store.ts";

export interface PlannedRun {
  readonly plan: Plan;
  readonly phases: readonly PlannedPhase[];
  /** Whether it is the first of this hunt. */
  readonly isFirst: boolean;
}

export interface TimeLeft {
  readonly leftMs: number;
  /** The time that a run takes besides its workloads. 0 before the first run. */
  readonly overheadMs: number;
}

/** The first run is short, because it finds the easy bugs and the I/O sites. Later runs are long enough to pay for their start. */
const RUN_MS = {
  least: 3_000,
  usual: 40_000,
  most: 110_000,
  perOverhead: 5,
} as const;
const RECOVERY_MS = 1_000;

export class Search {
  readonly workloads: readonly string[];
  readonly isAudited: boolean;
  /** The faults that are possible in some run. */
  readonly faults: Set<FaultName>;
  /** The number of behaviors that no earlier hunt had reached, over time. */
  readonly curve: { readonly atMs: number; readonly total: number }[] = [];
  readonly #hunt: RealHunt;
  readonly #capabilities: Capabilities;
  readonly #knowledge: Knowledge;
  readonly #shares: typeof SHARES;
  readonly #firstSeed: number;
  readonly #restartsMs: number[] = [];
  /** For runs with and without stress values, which can shorten timeouts. */
  readonly #failoversMs: readonly [number[], number[]] = [[], []];
  readonly #leaderHits: boolean[] = [];
  /** A fault that has left a node down ends its run, so it comes only in a last phase from then on. */
  readonly #fatal = new Set<string>();
  #count = 0;

  constructor(hunt: RealHunt, capabilities: Capabilities, knowledge: Knowledge, shares = SHARES) {
    this.#shares = shares;
    this.#hunt = hunt;
    this.#capabilities = capabilities;
    this.#knowledge = knowledge;
    this.#firstSeed = hunt.run.seed ?? knowledge.nextSeed;
    const usual = usualPlan(hunt, capabilities);
    const { audited, workloads } = workloadsOf(hunt, usual);
    this.workloads = [...new Set([...workloads, audited].flatMap((it) => it?.name ?? []))];
    this.isAudited = audited !== undefined;
    this.faults = new Set(usual.faults);
    // A fault that the user named must take effect in this hunt.
    if (!usual.optionalFaults)
      for (const fault of usual.faults) delete knowledge.choices[`${TRIED}: ${fault}`];
  }

  next(time: TimeLeft): PlannedRun {
    const hunt = this.#hunt;
    const { system } = hunt.subject;
    const isFirst = this.#count === 0;
    const seed = this.#firstSeed + this.#count++;
    this.#knowledge.nextSeed = Math.max(this.#knowledge.nextSeed, seed + 1);
    const choices = this.#choices(seed, "run");
    const cluster = chooseCluster(hunt, choices, this.#knowledge.runs === 0);
    const sized = usualPlan(hunt, this.#capabilities, cluster);
    const loads: LoadSituation = {
      ...workloadsOf(hunt, sized),
      choices,
      nodeCount: traitsOf(system).clientNodes(sized.nodes).length,
      // Maelstrom's default rate is too low for a search.
      rate: sized.binary ? 50 : sized.rate,
      shapes: system.loadShapes ?? [],
      allowsSpares: hunt.fixed.concurrency === undefined && suitsSpares(sized),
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
    const base = usualPlan(hunt, this.#capabilities, flags);
    for (const fault of base.faults) this.faults.add(fault);
    const { faulty, phases } = this.#faultsOf(base, this.#runMsOf(time, base), time);
    const whole = { fromMs: 0, untilMs: faulty.timeLimitMs };
    const steady = isAlone ? [loneLoad(loads, main, base)] : steadyLoads(loads, main);
    const added = phases.map(
      (
        it, // An overloaded cluster fails over slowly.
      ) =>
        isAlone || (it.theme === "generated" && choices.share("steady load only", 0.5))
          ? null
          : phaseLoad(loads, it.theme, it.needsBurst),
    );
    const timed = [
      ...steady.map((load) => ({ ...load, ...whole })),
      ...phases.flatMap(({ fromMs, untilMs }, at) =>
        added[at] ? { ...added[at], fromMs, untilMs } : [],
      ),
    ].map((load) => withGivenLoad(load, base, hunt));
    const plan =
      main.keys === undefined || base.overload
        ? withLoad(faulty, timed[0])
        : this.#grouped(faulty, timed);
    const reproduce = `${commandToReplay(plan, hunt.run.out)} --on ${plan.driver}`;
    return {
      isFirst,
      plan: { ...plan, reproduce: hunt.commandFor?.(seed) ?? reproduce },
      phases: phases.map((it, at) => ({
        ...it,
        workloads: [...steady, added[at]].flatMap((load) => load?.workload ?? []),
      })),
    };
  }

  /** @param nowMs the time since the start of the hunt. */
  learn(run: PlannedRun, observation: Observation, nowMs: number): void {
    for (const fault of observation.unhealed)
      this.#fatal.add(fault === "crash-point" ? "power-loss" : fault);
    this.#failoversOf(run.plan).push(...observation.failoversMs);
    this.#restartsMs.push(...observation.restartsMs);
    this.#leaderHits.push(...observation.leaderHits);
    for (const atMs of learnFrom(this.#knowledge, run, observation))
      this.curve.push({
        atMs: Math.max(
          this.curve.at(-1)?.atMs ?? 0,
          Math.min(nowMs, nowMs - observation.workMs + atMs),
        ),
        total: this.curve.length + 1,
      });
  }

  #choices(seed: number, purpose: string | number): Choices {
    return new Choices(this.#knowledge.choices, random(seed, "search", purpose));
  }

  #runMsOf({ leftMs, overheadMs }: TimeLeft, plan: Plan): number {
    const paying = Math.min(RUN_MS.most, Math.max(RUN_MS.usual, RUN_MS.perOverhead * overheadMs));
    const { nodeCount, settings } = this.#hunt.subject.system;
    // A single node of a replicated system, or one without its stress values, reaches fewer states.
    const isReduced =
      (plan.nodes.length === 1 && nodeCount !== 1) ||
      settings.some((it) => it.stress?.length && !(it.name in plan.settings));
    const wanted = this.#knowledge.runs === 0 || isReduced ? RUN_MS.usual : paying;
    // The last run takes the rest of the budget.
    const fitting = leftMs < 1.5 * wanted ? Math.max(RUN_MS.least, leftMs - RECOVERY_MS) : wanted;
    return Math.round(this.#hunt.runTimeMs ?? fitting);
  }

  #faultsOf(
    base: Plan,
    runMs: number,
    { leftMs }: TimeLeft,
  ): { faulty: Plan; phases: readonly PlannedPhase[] } {
    const { definedFaults = [] } = this.#hunt.subject;
    const isTimedByUser =
      base.aimedFaults || base.flipFlops || base.overload || definedFaults.length > 0;
    const timeLimitMs = Math.max(
      runMs + RECOVERY_MS,
      isTimedByUser && this.#hunt.runTimeMs === null
        ? Math.min(base.timeLimitMs, this.#count > 1 ? Math.round(leftMs) : Infinity)
        : 0,
    );
    const timed = base.overload
      ? base
      : { ...base, timeLimitMs, recoveryMs: RECOVERY_MS, extendsForFailover: false };
    if (isTimedByUser) {
      const whole = {
        fromMs: 0,
        untilMs: timed.timeLimitMs,
        episodes: [],
        choices: [],
        workloads: [],
      };
      return { faulty: timed, phases: [{ ...whole, theme: "given faults", needsBurst: false }] };
    }
    const phases: PlannedPhase[] = [];
    for (let fromMs = 0; fromMs === 0 || fromMs + PHASE_MS / 2 < runMs; ) {
      const choices = this.#choices(base.seed, phases.length);
      const situation = this.#situationOf(base, choices, runMs - fromMs < 2 * PHASE_MS);
      const phase = choosePhase(situation, phases.length, choices, this.#shares);
      // A phase that is cut short is wasted, so the last one may overrun, within the user's time and budget.
      const untilMs = Math.min(
        fromMs + phase.lengthMs,
        this.#hunt.runTimeMs ??
          Math.round(Math.max(runMs, Math.min(1.25 * runMs, leftMs - RECOVERY_MS))),
      );
      phases.push({ ...phase, fromMs, untilMs, workloads: [] });
      fromMs = untilMs;
    }
    const stored = phases.map(({ episodes, fromMs, untilMs }) => ({ fromMs, untilMs, episodes }));
    const steps = phases.flatMap((it) => it.episodes).flatMap((it) => it.steps);
    const faults = base.faults.filter((it) => steps.some(({ fault }) => fault === it));
    const optionalFaults = base.optionalFaults ? faults : [];
    const endMs = (phases.at(-1)?.untilMs ?? 0) + RECOVERY_MS;
    return {
      faulty: { ...timed, phases: stored, faults, optionalFaults, timeLimitMs: endMs },
      phases,
    };
  }

  #situationOf(plan: Plan, choices: Choices, isLast: boolean): Situation {
    const {
      feedback,
      subject: { system },
    } = this.#hunt;
    const { length: nodeCount } = plan.nodes;
    const known = this.#knowledge.sites;
    // Some deployments of a system have no leader. A few phases still look for one.
    const seemsLeaderless = this.#leaderHits.length > 1 && !this.#leaderHits.includes(true);
    const hasLeaders =
      system.hasLeaders !== false && (!seemsLeaderless || choices.share("leader", 0.1));
    const faults = plan.faults.filter((it) => isLast || !this.#fatal.has(it));
    const [replicas = []] = choices.stream.shuffle(Object.values(replicasOf(plan, system)));
    const setting = {
      ...faultsFor({ ...plan, faults }, { ...system, hasLeaders }),
      replicas: choices.stream.shuffle(replicas),
      sites: (feedback && (known[nodeCount] ?? Object.values(known)[0])) || [],
      keepsPower: !isLast && this.#fatal.has("power-loss"),
    };
    const failoverMs = median(this.#failoversOf(plan)) ?? assumedFailoverMs(system);
    return {
      ...setting,
      nodeCount,
      failoverMs: Math.max(100, failoverMs),
      restartMs: median(this.#restartsMs) ?? failoverMs,
      rejoinMs: system.rejoinMs ?? 0,
      vary: feedback ? variation(this.#knowledge, setting, nodeCount) : null,
    };
  }

  #failoversOf({ settings }: Plan): number[] {
    return this.#failoversMs[
      Object.keys(settings).every((it) => it in this.#hunt.run.settings) ? 0 : 1
    ];
  }

  /** `check` does not load a user's configuration, so each group stores its models. */
  #grouped(plan: Plan, loads: readonly (GroupLoad & Pick<Phase, "fromMs" | "untilMs">)[]): Plan {
    const { run, subject } = this.#hunt;
    const groups = loads.map((load, at) => {
      const models = run.consistencyModels
        ? plan.consistencyModels
        : subject.system.claimOf(plan.settings, load.workload, plan.serverVersion).models;
      const isAudited = plan.audit && load.workload === plan.workload;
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

/** A given total of clients, operations or keys cannot be spread over groups that come and go. */
function mayShare({ fixed }: RealHunt, { availability, overload, thresholds }: Plan): boolean {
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

function withLoad(plan: Plan, load: GroupLoad | undefined): Plan {
  if (load === undefined || plan.overload) return plan;
  const { concurrency, keyCount, rate } = load;
  return { ...plan, concurrency, keyCount, rate };
}
