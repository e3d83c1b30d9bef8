import type { EpisodeStep } from "../../../core/faults/episodes.ts";
import { NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import type { GeneratorEvent } from "../../../generator/generator.ts";
import type { Fault } from "../../fault.ts";
import { faultNamed } from "../../faults/registry.ts";
import type { PolicyOptions } from "../../policies/policy-options.ts";
import { isOver, type Step } from "../../scheduler/policy.ts";
import type { EpisodeSource } from "../interpreter.ts";
import { USUAL_FAILOVER_MS } from "../timing.ts";
import { AvailabilityTracker } from "./availability-tracker.ts";
import { type Counts, LAGGING_AFTER, nextEpisode, OUTAGE } from "./next-episode.ts";
import {
  type CrashLimit,
  crashLimitOf,
  NO_RESTARTS,
  type Restarts,
  restartsAfter,
  slowRestartMs,
} from "./restarts.ts";
import { type Situation, type SystemShape, spareMs, unitMsOf, unseenOf } from "./select-episode.ts";

export interface SingleRunOptions extends PolicyOptions, SystemShape {
  readonly faults: readonly Fault<string>[];
  /** Maximum time that clients wait for a new leader after one is lost. Default: 1 second. */
  readonly failoverMs?: number | undefined;
  /** Operation types that may be unavailable during any fault. Default: none. */
  readonly mayStop?: ((f: string) => boolean) | undefined;
  /** The number of episodes before the first restart with lagging nodes. Default: as many as between two of them. */
  readonly laggingAfter?: number | undefined;
  /** Whether to measure restarts, and to have fewer if they are slow. Default: false. */
  readonly limitsRestarts?: boolean | undefined;
}

interface State {
  readonly counts: Counts;
  /** The planned duration of the episode if it is an outage, or else 0. */
  readonly outageMs: number;
  readonly restarts: Restarts;
  /** When the workers were last restarted. */
  readonly workersUpNs: TimeNs;
  readonly episode: readonly EpisodeStep[];
  readonly startedNs: TimeNs;
  /** The time spent waiting for failovers before the episode started. Such waits do not make an episode slow. */
  readonly waitedMs: number;
  /** The longest episode so far, including the time until operations succeeded again. */
  readonly longestMs: number;
  readonly seen: ReadonlyMap<string, number>;
  readonly hasCrashedAll: boolean;
  readonly tracker: AvailabilityTracker;
}

/** Fractions of an interval. With short episodes, each fault type occurs slightly more than once per interval. */
const SHORTEST_QUIET = 0.03;
const PACE = 0.8;
/** A survivable fault is extended by this much if operations have not succeeded yet, to allow for an election. */
const LONGER = 0.25;
/** The time that is kept for each fault that has not been injected yet. */
const PER_FAULT = 0.6;
/** How long the first episode waits for the cluster to become available. */
const STARTUP_MS = 3_000;
/** A slow server that has just started is still loading code and filling caches, and a fault would interrupt little. */
const LONGEST_WARM_UP_MS = 5_000;
const NEVER = Number.POSITIVE_INFINITY;

/** The episodes of a run that must test each of its faults within its time limit. Each starts once operations succeed again. */
export function forSingleRun(options: SingleRunOptions): EpisodeSource {
  if (options.faults.length === 0) return { next: () => ({ kind: "done" }) };
  return new SingleRun(options, {
    counts: {
      usual: 0,
      outages: 0,
      workerCrashes: 0,
      laggingAt: options.laggingAfter ?? LAGGING_AFTER,
    },
    startedNs: 0,
    waitedMs: 0,
    longestMs: 0,
    hasCrashedAll: false,
    outageMs: 0,
    restarts: NO_RESTARTS,
    workersUpNs: 0,
    episode: [],
    seen: new Map(),
    tracker: new AvailabilityTracker(),
  });
}

class SingleRun implements EpisodeSource {
  readonly #options: SingleRunOptions;
  readonly #state: State;

  constructor(options: SingleRunOptions, state: State) {
    this.#options = options;
    this.#state = state;
  }

  next(nowNs: TimeNs, steps: readonly Step[]): ReturnType<EpisodeSource["next"]> {
    // Waiting for a trigger in vain costs the run no time.
    const last = steps.filter(
      (it, at) => it.status !== "skipped" || !this.#state.episode[at]?.awaits,
    );
    const { failovers, faults } = this.#options;
    const restarts = this.#restartsAfter(last);
    const healedNs = Math.max(0, ...last.map(({ dueNs }) => dueNs));
    const untilNs = Math.max(this.#nextEpisodeNs(last), healedNs + this.#warmUpNs(last, restarts));
    if (untilNs > nowNs) return { kind: "wait", untilNs };
    const { limit, situation } = this.#situationAt(nowNs, restarts);
    if (situation.faults.length === 0)
      return { kind: "wait", untilNs: nowNs + this.#partNs(LONGER) };
    const { counts, tracker, workersUpNs } = this.#state;
    const moments = { nowNs, healedNs, workersUpNs };
    const context = {
      ...moments,
      limit,
      restarts,
      hasServed: tracker.hasServed(),
      allFaults: faults,
    };
    const [chosen, counted] = nextEpisode(situation, counts, context);
    const episode = { unitMs: unitMsOf(situation), ...chosen };
    const { delay = 0, duration = 0 } = episode.steps[0] ?? {};
    const rest = this.#with({
      counts: { ...counts, ...counted },
      startedNs:
        nowNs + (counted.workerCrashes ? Math.round(delay * episode.unitMs) * NS_PER_MS : 0),
      waitedMs: failovers?.waitedMs ?? 0,
      longestMs: situation.longestMs,
      outageMs: episode.name === OUTAGE ? duration * episode.unitMs : 0,
      restarts,
      // Such an episode keeps its own pace.
      episode: episode.needsProgress ? [] : episode.steps,
    });
    return { kind: "episode", episode, spareMs: spareMs(situation, episode.steps), rest };
  }

  #restartsAfter(steps: readonly Step[]): Restarts {
    return this.#options.limitsRestarts ? restartsAfter(this.#state.restarts, steps) : NO_RESTARTS;
  }

  #situationAt(nowNs: TimeNs, restarts: Restarts): { situation: Situation; limit: CrashLimit } {
    const { endNs } = this.#options;
    const { hasCrashedAll, episode: previous, seen } = this.#state;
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

  adjust(dueNs: TimeNs, steps: readonly Step[], at: number, nowNs: TimeNs): TimeNs | null {
    const { episode, tracker } = this.#state;
    if (episode[at] === undefined) return dueNs;
    const { awaits, fault: name, start, target, until } = episode[at];
    const fault = faultNamed(name);
    if (steps[at]?.status === "due") {
      if (awaits) return this.#hasTimeForTrigger(steps.slice(0, at), nowNs) ? dueNs : null;
      // In an episode that runs long, leave the time to fault types that have not been injected yet.
      if (!this.#wantedAfter(this.#elapsedMs(nowNs)).some((it) => it.name === name)) return null;
      // The first slow restart ends an episode that was chosen for fast ones.
      return at > 0 && fault.isCrash && slowRestartMs(this.#restartsAfter(steps)) > 0
        ? null
        : dueNs;
    }
    if (awaits || until || start !== "with") return dueNs;
    // No operation can succeed while a node fault affects a majority.
    const isSurvivable = fault.between !== undefined || (target !== "all" && target !== "majority");
    if (!isSurvivable || tracker.isServedUnder(fault.name)) return dueNs;
    const longerNs = Math.max(this.#partNs(LONGER), this.#failoverNs());
    return Math.max(dueNs, Math.min((steps[at] as Step).dueNs + longerNs, this.#latestNs()));
  }

  /** Until the next episode is due, and while the system could still recover before the run ends. */
  #hasTimeForTrigger(others: readonly Step[], nowNs: TimeNs): boolean {
    const { endNs, failoverMs = 0, intervalMs, rejoinMs = 0 } = this.#options;
    if (nowNs + (Math.max(failoverMs, rejoinMs) + intervalMs / 2) * NS_PER_MS > endNs())
      return false;
    return !others.every(isOver) || nowNs < this.#nextEpisodeNs(others);
  }

  observe(event: GeneratorEvent, steps: readonly Step[]): SingleRun {
    if (typeof event.thread !== "number") return this.#afterFault(event, steps);
    const { f, type } = event;
    if (f === undefined || (type !== "invoke" && type !== "ok")) return this;
    const active = steps.flatMap(({ fault, status }) => (status === "active" ? [fault.name] : []));
    let { tracker } = this.#state;
    if (type === "ok" || this.#options.mayStop?.(f))
      tracker = tracker.afterServing(f, type === "ok", active);
    if (type === "invoke") tracker = tracker.afterUse(f);
    return tracker === this.#state.tracker ? this : this.#with({ tracker });
  }

  #afterFault({ thread, time }: GeneratorEvent, steps: readonly Step[]): SingleRun {
    const { hasCrashedAll, episode, seen, tracker } = this.#state;
    const at = steps.findIndex(({ fault, status }) => fault.name === thread && status === "active");
    const begun = steps[at]?.attempts === 0 ? episode[at] : undefined;
    if (begun === undefined) {
      const ended = steps.findIndex(({ dueNs, fault }) => fault.name === thread && dueNs === time);
      if (ended < 0) return this;
      const { target } = episode[ended] ?? {};
      const hitWorkers = target === "all" || this.#options.workerRoles?.some((it) => it === target);
      const restarted = steps[ended]?.fault.isCrash && hitWorkers && { workersUpNs: time };
      return this.#with({ tracker: tracker.afterHeal(), ...restarted });
    }
    // A brief fault at a trigger does not test its type.
    if (begun.awaits) return this;
    const fault = faultNamed(begun.fault);
    return this.#with({
      seen: new Map(seen).set(fault.name, (seen.get(fault.name) ?? 0) + 1),
      hasCrashedAll: hasCrashedAll || (fault.isCrash === true && begun.target === "all"),
    });
  }

  /** Once operations succeed again, or after the failover timeout if they do not. */
  #nextEpisodeNs(last: readonly Step[]): TimeNs {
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
    const replacing = this.#state.episode.filter(({ start }) => start === "instead").length;
    const kinds = Math.max(replacing, new Set(last.map(({ fault }) => fault.name)).size);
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

  /** The faults to choose from: all of them, or only unused ones (if any) after an episode longer than an interval. */
  #wantedAfter(episodeMs: number): readonly Fault<string>[] {
    const { faults, intervalMs } = this.#options;
    if (episodeMs <= intervalMs) return faults;
    const unseen = unseenOf({ faults, seen: this.#state.seen }).filter((it) => !it.isLasting);
    return unseen.length > 0 ? unseen : faults;
  }

  /** The duration of the episode so far, without the time that it gave to the failure detector. */
  #elapsedMs(nowNs: TimeNs): number {
    const waitedMs = (this.#options.failovers?.waitedMs ?? 0) - this.#state.waitedMs;
    const plannedMs = this.#options.detectionMs ? this.#state.outageMs : 0;
    return (nowNs - this.#state.startedNs) / NS_PER_MS - Math.max(waitedMs, plannedMs);
  }

  #partNs(fraction: number): TimeNs {
    return Math.max(1, Math.round(fraction * this.#options.intervalMs)) * NS_PER_MS;
  }

  #failoverNs(): TimeNs {
    return (this.#options.failoverMs ?? USUAL_FAILOVER_MS) * NS_PER_MS;
  }

  #with(change: Partial<State>): SingleRun {
    return new SingleRun(this.#options, { ...this.#state, ...change });
  }
}

function wholeMs(timeNs: TimeNs): TimeNs {
  return Math.floor(timeNs / NS_PER_MS) * NS_PER_MS;
}
