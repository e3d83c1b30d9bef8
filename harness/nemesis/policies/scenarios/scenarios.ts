import { type NodeId, NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import { random } from "../../../core/random.ts";
import type { GeneratorEvent } from "../../../generator/generator.ts";
import type { Fault } from "../../fault.ts";
import { type Decision, isOver, type Policy, type Step } from "../../scheduler/policy.ts";
import type { PolicyOptions } from "../policy-options.ts";
import { AvailabilityTracker } from "./availability-tracker.ts";
import { laggingRestart } from "./lagging-restart.ts";
import { outage } from "./outage.ts";
import {
  type CrashLimit,
  crashLimitOf,
  NO_RESTARTS,
  type Restarts,
  restartsAfter,
  slowRestartMs,
  withinLimit,
} from "./restarts.ts";
import { PAUSE } from "./scenario.ts";
import {
  type ScenarioStep,
  type Situation,
  type SystemShape,
  scenarioMsOf,
  selectScenario,
  spareMs,
  unseenOf,
} from "./select-scenario.ts";
import { workerCrash } from "./worker-crash.ts";

export interface ScenarioOptions extends PolicyOptions, SystemShape {
  readonly faults: readonly Fault<string>[];
  /** Maximum time that clients wait for a new leader after one is lost. Default: 1 second. */
  readonly failoverMs?: number | undefined;
  /** Operation types that may be unavailable during any fault. Default: none. */
  readonly mayStop?: ((f: string) => boolean) | undefined;
  /** Groups of three or more nodes in which a majority should be able to serve, by the target that selects a group. Default: none. */
  readonly replicas?: Readonly<Record<string, readonly NodeId[]>> | undefined;
  /** The number of scenarios before the first restart with lagging nodes. Default: as many as between two of them. */
  readonly laggingAfter?: number | undefined;
  /** How long a node may take to start. Default: nodes start at once. */
  readonly startMs?: number | undefined;
  /** Whether to measure restarts, and to have fewer if they are slow. Default: false. */
  readonly limitsRestarts?: boolean | undefined;
}

interface State {
  /** The number of scenarios that `selectScenario` has chosen so far. */
  readonly count: number;
  /** The count at which the next restart with lagging nodes is due. */
  readonly laggingAt: number;
  readonly outages: number;
  /** The planned duration of the scenario if it is an outage, or else 0. */
  readonly outageMs: number;
  readonly restarts: Restarts;
  readonly workerCrashes: number;
  /** When the workers were last restarted. */
  readonly workersUpNs: TimeNs;
  readonly scenario: readonly ScenarioStep[];
  readonly startedNs: TimeNs;
  /** The time spent waiting for failovers before the scenario started. Such waits do not make a scenario slow. */
  readonly waitedMs: number;
  /** The longest scenario so far, including the time until operations succeeded again. */
  readonly longestMs: number;
  readonly seen: ReadonlyMap<string, number>;
  readonly hasCrashedAll: boolean;
  /** For each crash of the scenario, the moment just after the write that it waited for. */
  readonly crashesAt: ReadonlyMap<number, TimeNs>;
  readonly tracker: AvailabilityTracker;
}

/** Fractions of an interval. With short scenarios, each fault type occurs slightly more than once per interval. */
const SHORTEST_QUIET = 0.03;
const PACE = 0.8;
/** A survivable fault is extended by this much if operations have not succeeded yet, to allow for an election. */
const LONGER = 0.25;
/** The time that is kept for each fault that has not been injected yet. */
const PER_FAULT = 0.6;
const ELECTION_MS = 1_000;
/** How long the first scenario waits for the cluster to become available. */
const STARTUP_MS = 3_000;
/** A slow server that has just started is still loading code and filling caches, and a fault would interrupt little. */
const LONGEST_WARM_UP_MS = 5_000;
const WRITE_WAIT_MS = 100;
/** An acknowledged write usually reaches all replicas' disks within this time. */
const MAX_LAG_US = 4_000;
/** The number of other scenarios between two restarts with lagging nodes. */
const LAGGING_AFTER = 5;
/** The least time that this restart waits for a write or a node. */
const PATIENCE_MS = 5_000;
/** A fraction of `startMs` that ends before the timeout of the readiness probe. */
const RESTART_WAIT = 0.4;
const NEVER = Number.POSITIVE_INFINITY;

/** Runs fault scenarios one after another. Each starts once the previous one has healed and operations succeed again. */
export function scenarios(options: ScenarioOptions): Policy {
  const none = { count: 0, startedNs: 0, waitedMs: 0, longestMs: 0, hasCrashedAll: false };
  const state = {
    ...none,
    laggingAt: options.laggingAfter ?? LAGGING_AFTER,
    outages: 0,
    outageMs: 0,
    restarts: NO_RESTARTS,
    workerCrashes: 0,
    workersUpNs: 0,
    scenario: [],
    seen: new Map(),
    crashesAt: new Map(),
    tracker: new AvailabilityTracker(),
  };
  return options.faults.length === 0
    ? { next: () => ({ kind: "done" }) }
    : new Scenarios(options, state);
}

class Scenarios implements Policy {
  readonly #options: ScenarioOptions;
  readonly #state: State;

  constructor(options: ScenarioOptions, state: State) {
    this.#options = options;
    this.#state = state;
  }

  next(nowNs: TimeNs, last: readonly Step[]): Decision {
    const { failovers, faults } = this.#options;
    const restarts = this.#restartsAfter(last);
    const healedNs = Math.max(0, ...last.map(({ dueNs }) => dueNs));
    const untilNs = Math.max(this.#nextScenarioNs(last), healedNs + this.#warmUpNs(last, restarts));
    if (untilNs > nowNs) return { kind: "wait", untilNs };
    const { limit, situation } = this.#situationAt(nowNs, restarts);
    if (situation.faults.length === 0)
      return { kind: "wait", untilNs: nowNs + this.#partNs(LONGER) };
    const current = this.#with({
      startedNs: nowNs,
      waitedMs: failovers?.waitedMs ?? 0,
      longestMs: situation.longestMs,
      crashesAt: new Map(),
      outageMs: 0,
      restarts,
      scenario: [],
    });
    // With slow restarts, the crash of all nodes has the first claim on the time.
    const mayLag = limit === "unlimited" || (limit === "one-crash" && situation.hasCrashedAll);
    const lagging = mayLag && current.#laggingRestart(situation, nowNs);
    if (lagging) return lagging;
    const chosen = current.#choose(situation, limit, nowNs, healedNs);
    const { outageMs = 0, scenario, startedNs = nowNs } = chosen;
    const injections = scenario.map(({ afterMs, fault, lastsMs, target }) => ({
      fault,
      value: failovers?.startValue(fault, target, spareMs(situation, scenario)) ?? { target },
      atNs: startedNs + afterMs * NS_PER_MS,
      healAt: (_: TimeNs, completedNs: TimeNs) => completedNs + lastsMs * NS_PER_MS,
      retries: 3,
    }));
    // Another fault during an outage or a slow restart would leave no majority.
    const hasCrash = scenario.some(({ fault }) => fault.isCrash);
    const excluded = faults.filter(
      ({ isCrash }) => outageMs > 0 || (limit !== "unlimited" && (isCrash || hasCrash)),
    );
    return { kind: "inject", injections, excluded, rest: current.#with(chosen) };
  }

  #restartsAfter(steps: readonly Step[]): Restarts {
    return this.#options.limitsRestarts ? restartsAfter(this.#state.restarts, steps) : NO_RESTARTS;
  }

  #situationAt(nowNs: TimeNs, restarts: Restarts): { situation: Situation; limit: CrashLimit } {
    const { endNs } = this.#options;
    const { hasCrashedAll, scenario: previous, seen } = this.#state;
    const elapsedMs = previous.length === 0 ? 0 : this.#elapsedMs(nowNs);
    const longestMs = Math.max(this.#state.longestMs, elapsedMs);
    const usual = {
      ...this.#options,
      faults: this.#wantedAfter(longestMs),
      seen,
      leftMs: (endNs() - nowNs) / NS_PER_MS,
      longestMs,
      hasCrashedAll,
      isSecondHalf: 2 * nowNs >= endNs(),
    };
    const limit = crashLimitOf(restarts, usual, nowNs / NS_PER_MS);
    // Each type of crash is injected once, however long that takes.
    const faults = usual.faults.filter(
      (it) => !(limit === "none" && it.isCrash && seen.has(it.name)),
    );
    const keepsQuorum = limit === "none" || limit === "one-node";
    return { limit, situation: { ...usual, faults, keepsQuorum } };
  }

  #choose(
    situation: Situation,
    limit: CrashLimit,
    nowNs: TimeNs,
    healedNs: TimeNs,
  ): Partial<State> & Pick<State, "scenario"> {
    const { count, outages, restarts, workerCrashes, workersUpNs } = this.#state;
    // Until a restart has been measured, a server with a slow failure detector is assumed to restart slowly too.
    const restartMs = restarts.shortestMs ?? situation.detectionMs ?? 0;
    const step = outage(situation, { count, outages, restartMs });
    if (step) return { scenario: [step], outages: outages + 1, outageMs: step.lastsMs };
    // Even a slow run, which repeats no fault, crashes its workers.
    const withAll = { ...situation, faults: this.#options.faults };
    const crash = workerCrash(withAll, workerCrashes, { nowNs, healedNs, workersUpNs });
    if (crash) return { ...crash, workerCrashes: workerCrashes + 1 };
    const isAssumed = restarts.shortestMs === null && restartMs > 0;
    const selected = selectScenario(situation, count);
    const scenario = withinLimit(selected, isAssumed ? "one-node" : limit, situation);
    return { scenario, count: count + 1 };
  }

  /** Null if that scenario is not due, or does not suit the system or the run's faults. */
  #laggingRestart(situation: Situation, nowNs: TimeNs): Decision | null {
    const { failoverMs = 0, failovers, faults, replicas = {}, seed, startMs = 0 } = this.#options;
    const { count, laggingAt, tracker } = this.#state;
    if (count < laggingAt || situation.membersChange) return null;
    const fits = spareMs(situation, []) >= scenarioMsOf(situation);
    if (count > 0 && !(fits && tracker.hasServed())) return null;
    const stream = random(seed, "lagging", count);
    for (const [target, nodes] of stream.shuffle(Object.entries(replicas))) {
      const usable = stream.shuffle(faults).filter(({ targets }) => targets.includes(target));
      const pause = usable.find(({ name }) => PAUSE.some((it) => it === name));
      const crash = usable.find(({ name }) => name === "kill" || name === "power-loss");
      if (!pause || !crash) continue;
      const waits = {
        writeWaitMs: Math.max(PATIENCE_MS, failoverMs, 2 * (failovers?.longestMs ?? 0)),
        restartWaitMs: Math.max(PATIENCE_MS, Math.round(RESTART_WAIT * startMs)),
      };
      const rest = this.#with({ laggingAt: count + LAGGING_AFTER });
      return laggingRestart({ pause, crash, replicas: nodes, ...waits }, stream, nowNs, rest);
    }
    return null;
  }

  dueNs(steps: readonly Step[], at: number, nowNs: TimeNs): TimeNs | null {
    const { crashesAt, scenario, tracker } = this.#state;
    const { attempts, dueNs, status } = steps[at] as Step;
    const { fault, outlastsFirst, target } = scenario[at] as ScenarioStep;
    const first = steps[0] as Step;
    if (status === "due") {
      // In a scenario that runs long, leave the time to fault types that have not been injected yet.
      if (!this.#wantedAfter(this.#elapsedMs(nowNs)).includes(fault)) return null;
      // The first slow restart ends a scenario that was chosen for fast ones.
      if (at > 0 && fault.isCrash && slowRestartMs(this.#restartsAfter(steps)) > 0) return null;
      if (isBlocked(steps, scenario, at)) return NEVER;
      // Crashes are timed to lose a write that was just acknowledged, or a concurrent one.
      const awaitsWrite = fault.isCrash && attempts === 0;
      return awaitsWrite ? (crashesAt.get(at) ?? dueNs + WRITE_WAIT_MS * NS_PER_MS) : dueNs;
    }
    if (attempts > 0) return dueNs;
    if (outlastsFirst && first.status !== "skipped") {
      if (first.status !== "healing" && first.status !== "done") return NEVER;
      return Math.max(dueNs, first.invokedNs + this.#partNs(0.04));
    }
    // No operation can succeed while a node fault affects a majority.
    const isSurvivable = fault.between !== undefined || (target !== "all" && target !== "majority");
    if (!isSurvivable || tracker.isServedUnder(fault.name)) return dueNs;
    const longerNs = Math.max(this.#partNs(LONGER), this.#failoverNs());
    return Math.max(dueNs, Math.min(dueNs + longerNs, this.#latestNs()));
  }

  observe(event: GeneratorEvent, steps: readonly Step[]): Policy {
    if (typeof event.thread !== "number") return this.#afterFault(event, steps);
    const { f, time, type } = event;
    if (f === undefined || (type !== "invoke" && type !== "ok")) return this;
    const active = steps.flatMap(({ fault, status }) => (status === "active" ? [fault.name] : []));
    let { tracker } = this.#state;
    if (type === "ok" || this.#options.mayStop?.(f))
      tracker = tracker.afterServing(f, type === "ok", active);
    if (type === "invoke") tracker = tracker.afterUse(f);
    const served = tracker === this.#state.tracker ? this : this.#with({ tracker });
    return type === "ok" && f !== "read" ? served.#afterWrite(time, steps) : served;
  }

  #afterFault({ thread, time }: GeneratorEvent, steps: readonly Step[]): Policy {
    const { hasCrashedAll, scenario, seen, tracker } = this.#state;
    const at = steps.findIndex(({ fault, status }) => fault.name === thread && status === "active");
    const begun = steps[at]?.attempts === 0 ? scenario[at] : undefined;
    if (begun === undefined) {
      const ended = steps.findIndex(({ dueNs, fault }) => fault.name === thread && dueNs === time);
      if (ended < 0) return this;
      const { fault, target = "" } = scenario[ended] ?? {};
      const hitWorkers = target === "all" || this.#options.workerRoles?.includes(target);
      const restarted = fault?.isCrash && hitWorkers && { workersUpNs: time };
      return this.#with({ tracker: tracker.afterHeal(), ...restarted });
    }
    const { fault, target } = begun;
    return this.#with({
      seen: new Map(seen).set(fault.name, (seen.get(fault.name) ?? 0) + 1),
      hasCrashedAll: hasCrashedAll || (fault.isCrash === true && target === "all"),
    });
  }

  #afterWrite(nowNs: TimeNs, steps: readonly Step[]): Policy {
    const { count, crashesAt, scenario } = this.#state;
    const released = steps.flatMap(({ dueNs, status }, at) => {
      if (status !== "due" || dueNs > nowNs || !scenario[at]?.fault.isCrash || crashesAt.has(at))
        return [];
      const lagUs = random(this.#options.seed, "lag", count, at).below(MAX_LAG_US);
      return [[at, nowNs + 1_000 * lagUs] as const];
    });
    return released.length === 0
      ? this
      : this.#with({ crashesAt: new Map([...crashesAt, ...released]) });
  }

  /** Once operations succeed again, or after the failover timeout if they do not. */
  #nextScenarioNs(last: readonly Step[]): TimeNs {
    const { startedNs, tracker } = this.#state;
    const isFirst = startedNs === 0;
    const { endNs, faults, rejoinMs = 0 } = this.#options;
    const quietNs = Math.max(startedNs, ...last.map(({ dueNs }) => dueNs));
    const timeoutNs = Math.max(isFirst ? STARTUP_MS * NS_PER_MS : 0, this.#failoverNs());
    // At a low rate, a short run would be over before the system counts as back.
    const latestNs = Math.min(this.#latestNs(), isFirst ? endNs() / 3 : NEVER, quietNs + timeoutNs);
    const mayHurry = tracker.hasServed() || !isFirst;
    const waitedNs = mayHurry ? latestNs : Math.min(timeoutNs, endNs() / 2);
    const soonestNs = quietNs + this.#partNs(SHORTEST_QUIET);
    const backNs = tracker.isBack() ? soonestNs : Math.max(soonestNs, wholeMs(waitedNs));
    if (isFirst) return backNs;
    const kinds = new Set(last.map(({ fault }) => fault.name)).size;
    const pacedNs = startedNs + this.#partNs((PACE * kinds) / faults.length);
    return Math.max(backNs, pacedNs, quietNs + rejoinMs * NS_PER_MS);
  }

  /** How long a slow server runs without faults after its start or a restart. */
  #warmUpNs(last: readonly Step[], restarts: Restarts): TimeNs {
    const { detectionMs = 0, endNs } = this.#options;
    const restartMs = last.some(({ fault }) => fault.isCrash) ? slowRestartMs(restarts) : 0;
    const slowMs = this.#state.startedNs === 0 ? detectionMs : restartMs;
    return wholeMs(Math.min(Math.min(slowMs / 2, LONGEST_WARM_UP_MS) * NS_PER_MS, endNs() / 10));
  }

  /** The latest end of a wait for operations that leaves time for the faults that have not been injected yet. */
  #latestNs(): TimeNs {
    const { endNs, faults } = this.#options;
    const { length } = unseenOf({ faults, seen: this.#state.seen });
    const eachNs = Math.min(this.#partNs(PER_FAULT), endNs() / (faults.length + 1));
    return length === 0 ? NEVER : wholeMs(endNs() - length * eachNs);
  }

  /** The faults to choose from: all of them, or only unused ones (if any) after a scenario longer than an interval. */
  #wantedAfter(scenarioMs: number): readonly Fault<string>[] {
    const { faults, intervalMs } = this.#options;
    if (scenarioMs <= intervalMs) return faults;
    const unseen = unseenOf({ faults, seen: this.#state.seen }).filter((it) => !it.isLasting);
    return unseen.length > 0 ? unseen : faults;
  }

  /** The duration of the scenario so far, without the time that it gave to the failure detector. */
  #elapsedMs(nowNs: TimeNs): number {
    const waitedMs = (this.#options.failovers?.waitedMs ?? 0) - this.#state.waitedMs;
    const plannedMs = this.#options.detectionMs ? this.#state.outageMs : 0;
    return (nowNs - this.#state.startedNs) / NS_PER_MS - Math.max(waitedMs, plannedMs);
  }

  #partNs(fraction: number): TimeNs {
    return Math.max(1, Math.round(fraction * this.#options.intervalMs)) * NS_PER_MS;
  }

  #failoverNs(): TimeNs {
    return (this.#options.failoverMs ?? ELECTION_MS) * NS_PER_MS;
  }

  #with(change: Partial<State>): Scenarios {
    return new Scenarios(this.#options, { ...this.#state, ...change });
  }
}

function wholeMs(timeNs: TimeNs): TimeNs {
  return Math.floor(timeNs / NS_PER_MS) * NS_PER_MS;
}

/**
 * A step waits for the injection of the scenario's first step if it is timed after it, because its targets may depend
 * on that fault. Links are degraded only after crashed nodes have restarted, and nodes do not crash while links heal.
 */
function isBlocked(steps: readonly Step[], scenario: readonly ScenarioStep[], at: number): boolean {
  const own = scenario[at] as ScenarioStep;
  const degradesLinks = ({ fault }: ScenarioStep) => fault.needsLinks && fault.onlyDegrades;
  return scenario.some((other, place) => {
    const step = steps[place] as Step;
    const isEarlier = other.afterMs < own.afterMs;
    if (place === 0 && isEarlier && step.status === "injecting") return true;
    if (degradesLinks(own)) return other.fault.isCrash && isEarlier && !isOver(step);
    return own.fault.isCrash && degradesLinks(other) && step.status === "healing";
  });
}
