import type { Plan } from "../../core/plans/plan.ts";
import { logUniform, random } from "../../core/random.ts";
import { median } from "../../core/values/statistics.ts";
import { assumedFailoverMs } from "../../nemesis/episodes/timing.ts";
import { replicasOf } from "../../run/system-shape.ts";
import { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import { variation } from "./feedback.ts";
import { KINDS, MIXED, type RunKind } from "./kinds.ts";
import type { Observation } from "./observe.ts";
import {
  type Chosen,
  estimatedMs,
  nextEpisode,
  nextSource,
  PHASE_MS,
  type PlannedPhase,
  type Situation,
  sourcesOf,
  timedEpisodes,
} from "./phases.ts";
import { RestingFaults } from "./resting-faults.ts";
import { faultsFor } from "./search-space.ts";
import { payingEpisodes } from "./shares.ts";
import type { Knowledge } from "./store.ts";
import { withLag } from "./virtual-load.ts";

export interface TimeLeft {
  readonly leftMs: number;
  /** The time that a run takes besides its workloads. 0 before the first run. */
  readonly overheadMs: number;
}

/** The first run is short, because it finds the easy bugs and the I/O sites. Later runs are long enough to pay for their start. */
const RUN_MS = { least: 3_000, usual: 40_000, most: 110_000, perOverhead: 5 } as const;
/** A simulated run that has no episodes, and so a steady load. */
const STEADY_RUN_MS = 6_000;
const RECOVERY_MS = 1_000;
const MOST_SAMPLES = 200;
/** The run ends with its last episode, so this only bounds episodes that take far longer than expected. */
const WINDOW = { factor: 4, extraMs: 30_000 } as const;

/** After this time, the kernel has saved the files of the first start, even without a sync. */
const AGED = { ms: 31_000, share: 3 / 4 } as const;

/** Divides each run into phases, at the pace that the hunt has measured. */
export class Timetable {
  readonly resting = new RestingFaults();
  readonly #hunt: ClusterHunt;
  readonly #knowledge: Knowledge;
  readonly #restartsMs: number[] = [];
  /** For runs with and without stress values, which can shorten timeouts. */
  readonly #failoversMs: readonly [number[], number[]] = [[], []];
  readonly #leaderHits: boolean[] = [];
  /** A fault that has left a node down ends its run. A real run is costly, so there it comes only in a last phase from then on. */
  readonly #fatal = new Set<string>();
  /** Whether a node of a cluster has not started after a crash. Small runs would mostly end at a bug in new files. */
  #isFragile = false;

  constructor(hunt: ClusterHunt, knowledge: Knowledge) {
    this.#hunt = hunt;
    this.#knowledge = knowledge;
  }

  learn(plan: Plan, observation: Observation): void {
    for (const fault of plan.driver === "sim" ? [] : observation.unhealed)
      this.#fatal.add(fault === "crash-point" ? "power-loss" : fault);
    this.#isFragile ||= plan.nodes.length > 1 && observation.unhealed.length > 0;
    this.resting.learn(observation, plan.driver === "sim" && plan.nodes.length === 1);
    this.#failoversOf(plan).push(...observation.failoversMs);
    this.#restartsMs.push(...observation.restartsMs);
    this.#leaderHits.push(...observation.leaderHits);
    for (const samples of [...this.#failoversMs, this.#restartsMs, this.#leaderHits])
      samples.splice(0, samples.length - MOST_SAMPLES);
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

  /** The kinds that can have episodes in this cluster, or need none. A user who has timed the faults gets no others. */
  possibleKinds(plan: Plan, choices: Choices): readonly RunKind[] {
    const faults = this.#isTimedByUser(plan) ? [] : plan.faults;
    const at = this.#situationOf({ ...plan, faults }, null, choices);
    return KINDS.filter((it) => it === MIXED || sourcesOf(it, at, choices).length > 0);
  }

  #isTimedByUser({ aimedFaults, flipFlops, overload }: Plan): boolean {
    return Boolean(
      aimedFaults || flipFlops || overload || this.#hunt.subject.definedFaults?.length,
    );
  }

  /**
   * @param kind null on real nodes, where each phase has its own.
   * @returns `base` with its faults and its time limit.
   */
  fill(
    base: Plan,
    { kind, mainWorkload }: { readonly kind: RunKind | null; readonly mainWorkload: string },
    time: TimeLeft,
    isFirst: boolean,
  ): { faulty: Plan; phases: readonly PlannedPhase[] } {
    const [{ leftMs }, runMs] = [time, this.#runMsOf(time, base)];
    const isTimedByUser = this.#isTimedByUser(base) && kind?.load !== "steady";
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
      const whole = { fromMs: 0, untilMs: timed.timeLimitMs, theme: "given" };
      return { faulty: timed, phases: [{ ...whole, episodes: [], choices: [], workloads: [] }] };
    }
    const phases = kind
      ? [this.#virtualPhase(kind, base, mainWorkload, runMs)]
      : this.#timedPhases(base, mainWorkload, runMs, leftMs);
    const stored = phases.map(({ endsRun, episodes, fromMs, untilMs }) => ({
      fromMs,
      untilMs,
      episodes,
      ...(endsRun && { endsRun }),
    }));
    const steps = phases.flatMap((it) => it.episodes).flatMap((it) => it.steps);
    const faults = base.faults.filter((it) => steps.some(({ fault }) => fault === it));
    // A simulated run can end early, so only the whole hunt must test a fault that the user named.
    const optionalFaults = base.optionalFaults || kind ? faults : [];
    const endMs = (phases.at(-1)?.untilMs ?? 0) + RECOVERY_MS;
    return {
      faulty: { ...timed, phases: stored, faults, optionalFaults, timeLimitMs: endMs },
      phases,
    };
  }

  /** @param steadyMs the length of a run without episodes. */
  #virtualPhase(kind: RunKind, base: Plan, workload: string, steadyMs: number): PlannedPhase {
    const { runTimeMs } = this.#hunt;
    const choices = new Choices(this.#knowledge.choices, random(base.seed, "search", "episodes"));
    const drawn = (of: RunKind, length: number): Chosen[] =>
      Array.from({ length }).flatMap((_, n) => {
        const own = choices.fork();
        const at = this.#situationOf(base, workload, own);
        const source = (n === 1 && of.mainEpisode) || nextSource(of, at, own);
        const avoidsRestarts = !own.share(`restarts in ${of.name}`, of.restarts ?? 1);
        const next = nextEpisode(source, at, own, avoidsRestarts);
        return next.map((it) => ({ ...it, episode: withLag(it.episode, of, own.stream) }));
      });
    const parts = kind.size === "smallest" ? base.nodes.length : 1;
    const own = drawn(kind, Math.ceil(logUniform(choices.stream, ...kind.episodes) / parts));
    const least = kind.load === "steady" ? 0 : Math.max(1, payingEpisodes(choices));
    const all = [...own, ...drawn(MIXED, least - own.length)];
    if (runTimeMs !== null || all.length === 0 || kind.load === "steady")
      return phaseOf(kind.name, all, 0, steadyMs);
    const totalMs = estimatedMs(all, this.#situationOf(base, workload, choices));
    const losesPower = own.some(({ episode }) =>
      episode.steps.some(({ fault }) => fault === "power-loss" || fault === "crash-point"),
    );
    const isAged = this.#isFragile && losesPower && choices.share("aged files", AGED.share);
    const fromMs = isAged ? AGED.ms : 0;
    const untilMs = fromMs + Math.round(WINDOW.factor * totalMs + WINDOW.extraMs);
    return { ...phaseOf(kind.name, all, fromMs, untilMs), endsRun: true };
  }

  #timedPhases(base: Plan, mainWorkload: string, runMs: number, leftMs: number) {
    const fittingMs = Math.round(Math.max(runMs, Math.min(1.25 * runMs, leftMs - RECOVERY_MS)));
    const phases: PlannedPhase[] = [];
    for (let fromMs = 0; fromMs === 0 || fromMs + PHASE_MS / 2 < runMs; ) {
      const choices = new Choices(
        this.#knowledge.choices,
        random(base.seed, "search", phases.length),
      );
      const at = this.#situationOf(base, mainWorkload, choices, runMs - fromMs < 2 * PHASE_MS);
      // Another of the basics may leave the cluster stuck in the same way, and end this run too.
      const isUntriedFirst = this.resting.names.length > 0 && fromMs < runMs / 2;
      const possible = KINDS.filter((it) => sourcesOf(it, at, choices).length > 0);
      const untried = possible.filter((it) => isUntriedFirst && it.sources.untried);
      const kinds = untried.length > 0 ? untried : possible;
      const topic = `kind with ${at.nodeCount}`;
      const kind = choices.pickNamed(topic, kinds, ({ shares: [, , real] }) => real);
      const source = nextSource(kind, at, choices);
      const { all, lengthMs } = timedEpisodes(source, at, choices);
      choices.add(topic, kind.name, lengthMs / PHASE_MS - 1);
      // A phase that is cut short is wasted, so the last one may overrun, within the user's time and budget.
      const untilMs = Math.min(fromMs + lengthMs, this.#hunt.runTimeMs ?? fittingMs);
      phases.push(phaseOf(source, all, fromMs, untilMs));
      fromMs = untilMs;
    }
    return phases;
  }

  #situationOf(
    plan: Plan,
    mainWorkload: string | null,
    choices: Choices,
    isLast = false,
  ): Situation {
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
      isSimulated: plan.driver === "sim",
      mainWorkload,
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

function phaseOf(
  theme: string,
  all: readonly Chosen[],
  fromMs: number,
  untilMs: number,
): PlannedPhase {
  const [episodes, choices] = [all.map((it) => it.episode), all.map((it) => it.choices)];
  return { theme, fromMs, untilMs, episodes, choices, workloads: [] };
}
