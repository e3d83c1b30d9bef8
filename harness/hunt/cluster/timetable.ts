import type { Plan } from "../../core/plans/plan.ts";
import { random } from "../../core/random.ts";
import { median } from "../../core/values/statistics.ts";
import { assumedFailoverMs } from "../../nemesis/episodes/timing.ts";
import { replicasOf } from "../../run/system-shape.ts";
import { startsSlowly } from "../../simulator/engines.ts";
import { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import { type CostProfile, QUICK_STARTS, SLOW_STARTS } from "./cost-profiles.ts";
import { variation } from "./feedback.ts";
import type { Observation } from "./observe.ts";
import { choosePhase, PHASE_MS, type PlannedPhase, type Situation } from "./phases.ts";
import { RestingFaults } from "./resting-faults.ts";
import { faultsFor } from "./search-space.ts";
import type { Knowledge } from "./store.ts";
import { virtualPhase } from "./virtual-phase.ts";

export interface TimeLeft {
  readonly leftMs: number;
  /** The time that a run takes besides its workloads. 0 before the first run. */
  readonly overheadMs: number;
}

/** The first run is short, because it finds the easy bugs and the I/O sites. Later runs are long enough to pay for their start. */
const RUN_MS = { least: 3_000, usual: 40_000, most: 110_000, perOverhead: 5 } as const;
/** A simulated run that has no episodes, and so a steady load. */
const STEADY_RUN_MS = 12_000;
const RECOVERY_MS = 1_000;

/** Divides each run into phases, at the pace that the hunt has measured. */
export class Timetable {
  readonly resting = new RestingFaults();
  readonly #hunt: ClusterHunt;
  readonly #knowledge: Knowledge;
  readonly #restartsMs: number[] = [];
  /** For runs with and without stress values, which can shorten timeouts. */
  readonly #failoversMs: readonly [number[], number[]] = [[], []];
  readonly #leaderHits: boolean[] = [];
  /** A fault that has left a node down ends its run, so it comes only in a last phase from then on. */
  readonly #fatal = new Set<string>();
  readonly #profile: CostProfile;
  #plannedRuns = 0;

  constructor(hunt: ClusterHunt, knowledge: Knowledge) {
    this.#hunt = hunt;
    this.#knowledge = knowledge;
    const isSlow = hunt.run.on === "sim" && startsSlowly(hunt.subject.system, hunt.run.settings);
    this.#profile = isSlow ? SLOW_STARTS : QUICK_STARTS;
  }

  learn(plan: Plan, observation: Observation): void {
    for (const fault of observation.unhealed)
      this.#fatal.add(fault === "crash-point" ? "power-loss" : fault);
    this.resting.learn(observation);
    this.#failoversOf(plan).push(...observation.failoversMs);
    this.#restartsMs.push(...observation.restartsMs);
    this.#leaderHits.push(...observation.leaderHits);
  }

  /** Null until a run with or without stress values, like this one, has shown a failover. */
  measuredFailoverMs(plan: Plan): number | null {
    return median(this.#failoversOf(plan)) ?? null;
  }

  #runMsOf({ leftMs, overheadMs }: TimeLeft, plan: Plan): number {
    if (plan.driver === "sim") return this.#hunt.runTimeMs ?? STEADY_RUN_MS;
    // A new cluster is worth less if it cannot have another size.
    const factor = (this.#variesSize ? 1 : 2) * RUN_MS.perOverhead;
    const paying = Math.min(RUN_MS.most, Math.max(RUN_MS.usual, factor * overheadMs));
    const isReduced = this.#isReduced(plan);
    const short = isReduced && plan.nodes.length === 1 ? RUN_MS.usual / 2 : RUN_MS.usual;
    const wanted = this.#knowledge.runs === 0 || isReduced ? short : paying;
    // The last run takes the rest of the budget.
    const fitting = leftMs < 1.5 * wanted ? Math.max(RUN_MS.least, leftMs - RECOVERY_MS) : wanted;
    return Math.round(this.#hunt.runTimeMs ?? fitting);
  }

  get #variesSize(): boolean {
    return this.#hunt.subject.system.nodeCounts !== undefined && !this.#hunt.run.nodeCount;
  }

  /** A single node reaches fewer states, a large cluster fails over less often, and so does one without stress values. */
  #isReduced(plan: Plan): boolean {
    const { nodeCount, settings } = this.#hunt.subject.system;
    return (
      (this.#variesSize && plan.nodes.length !== nodeCount) ||
      settings.some((it) => it.stress?.length && !(it.name in plan.settings))
    );
  }

  /** @returns `base` with its faults and its time limit. */
  fill(
    base: Plan,
    mainWorkload: string,
    time: TimeLeft,
    isFirst: boolean,
  ): { faulty: Plan; phases: readonly PlannedPhase[] } {
    const [{ leftMs }, runMs] = [time, this.#runMsOf(time, base)];
    const { definedFaults = [] } = this.#hunt.subject;
    const isTimedByUser =
      base.aimedFaults || base.flipFlops || base.overload || definedFaults.length > 0;
    const timeLimitMs = Math.max(
      runMs + RECOVERY_MS,
      isTimedByUser && this.#hunt.runTimeMs === null
        ? Math.min(base.timeLimitMs, isFirst ? Infinity : Math.round(leftMs))
        : 0,
    );
    const timed = base.overload
      ? base
      : { ...base, timeLimitMs, recoveryMs: RECOVERY_MS, extendsForFailover: false };
    if (isTimedByUser) {
      const whole = { fromMs: 0, untilMs: timed.timeLimitMs, theme: "given", needsBurst: false };
      return { faulty: timed, phases: [{ ...whole, episodes: [], choices: [], workloads: [] }] };
    }
    const phases =
      this.#virtualPhases(base, mainWorkload) ??
      this.#timedPhases(base, mainWorkload, runMs, leftMs);
    this.#plannedRuns++;
    const stored = phases.map(({ endsRun, episodes, fromMs, untilMs }) => ({
      fromMs,
      untilMs,
      episodes,
      ...(endsRun && { endsRun }),
    }));
    const steps = phases.flatMap((it) => it.episodes).flatMap((it) => it.steps);
    const faults = base.faults.filter((it) => steps.some(({ fault }) => fault === it));
    const optionalFaults = base.optionalFaults ? faults : [];
    const endMs = (phases.at(-1)?.untilMs ?? 0) + RECOVERY_MS;
    return {
      faulty: { ...timed, phases: stored, faults, optionalFaults, timeLimitMs: endMs },
      phases,
    };
  }

  /** Null unless the run is simulated and has episodes. */
  #virtualPhases(base: Plan, mainWorkload: string): readonly PlannedPhase[] | null {
    if (base.driver !== "sim") return null;
    const choices = new Choices(this.#knowledge.choices, random(base.seed, "search", "episodes"));
    const isUntriedFirst = this.resting.names.length > 0;
    const phase = virtualPhase({
      choices,
      mainWorkload,
      isUsual: !this.#isReduced(base),
      situationOf: (isLast) => ({ ...this.#situationOf(base, choices, isLast), isUntriedFirst }),
      number: this.#plannedRuns,
      profile: this.#profile,
      runMs: this.#hunt.runTimeMs,
    });
    return phase.episodes.length > 0 ? [phase] : null;
  }

  #timedPhases(base: Plan, mainWorkload: string, runMs: number, leftMs: number) {
    const fittingMs = Math.round(Math.max(runMs, Math.min(1.25 * runMs, leftMs - RECOVERY_MS)));
    const phases: PlannedPhase[] = [];
    for (let fromMs = 0; fromMs === 0 || fromMs + PHASE_MS / 2 < runMs; ) {
      const choices = new Choices(
        this.#knowledge.choices,
        random(base.seed, "search", phases.length),
      );
      const situation = this.#situationOf(base, choices, runMs - fromMs < 2 * PHASE_MS);
      // Another of the basics may leave the cluster stuck in the same way, and end this run too.
      const isUntriedFirst = this.resting.names.length > 0 && fromMs < runMs / 2;
      const phase = choosePhase({ ...situation, isUntriedFirst }, mainWorkload, choices);
      // A phase that is cut short is wasted, so the last one may overrun, within the user's time and budget.
      const untilMs = Math.min(fromMs + phase.lengthMs, this.#hunt.runTimeMs ?? fittingMs);
      phases.push({ ...phase, fromMs, untilMs, workloads: [] });
      fromMs = untilMs;
    }
    return phases;
  }

  #situationOf(plan: Plan, choices: Choices, isLast: boolean): Situation {
    const [{ feedback }, { system }] = [this.#hunt, this.#hunt.subject];
    const { length: nodeCount } = plan.nodes;
    const known = this.#knowledge.sites;
    // Some deployments of a system have no leader. A few phases still look for one.
    const seemsLeaderless = this.#leaderHits.length > 1 && !this.#leaderHits.includes(true);
    const hasLeaders =
      system.hasLeaders !== false && (!seemsLeaderless || choices.share("leader", 0.1));
    const faults = this.resting.without(plan.faults).filter((it) => isLast || !this.#fatal.has(it));
    const [replicas = []] = choices.stream.shuffle(Object.values(replicasOf(plan, system)));
    const setting = {
      ...faultsFor({ ...plan, faults }, { ...system, hasLeaders }),
      replicas: choices.stream.shuffle(replicas),
      sites: (feedback && (known[nodeCount] ?? Object.values(known)[0])) || [],
      keepsPower:
        (!isLast && this.#fatal.has("power-loss")) || this.resting.names.includes("power-loss"),
    };
    const failoverMs = this.measuredFailoverMs(plan) ?? assumedFailoverMs(system);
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
}
