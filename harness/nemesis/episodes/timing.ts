import type { EpisodeStep } from "../../core/faults/episodes.ts";
import { MAINTENANCE_GAP_MS } from "../../core/faults/maintenance.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import { membersOf } from "../../core/values/json.ts";
import { hasTrait } from "../faults/registry.ts";
import type { PolicyOptions } from "../policies/policy-options.ts";
import { isOver, type Step } from "../scheduler/policy.ts";
import { type Firing, TRIGGER_POLL_NS, type Triggers } from "../triggers/triggers.ts";
import type { Progress } from "./progress.ts";

export interface TimingOptions extends Pick<PolicyOptions, "failovers" | "seed"> {
  readonly triggers?: Triggers | null;
  /** The definition's `failoverTime`. */
  readonly failoverMs?: number | undefined;
  /** How long a node may take to start. Default: nodes start at once. */
  readonly startMs?: number | undefined;
  /** The longest outage that the system claims to survive. Default: any. */
  readonly toleratedOutageMs?: number | undefined;
}

export const USUAL_FAILOVER_MS = 1_000;
/** A step waits this many failover times for its event, because it may never come. */
export const EVENT_WAIT = 4;
/** A step that waits for many writes expects at least this pace. */
export const MS_PER_WRITE = 1.5;
/** The least wait for many writes. Split votes or a busy machine can make one failover much slower than usual. */
const SLOW_FAILOVER_MS = 3_000;
/** How long a step waits for its trigger after the other steps have ended. */
const TRIGGER_WAIT_NS = 1_500 * NS_PER_MS;
/** A crash waits this long for an acknowledged write to lose. */
const CRASH_WAIT_NS = 100 * NS_PER_MS;
/** An acknowledged write usually reaches all replicas' disks within this time. */
const MAX_LAG_US = 4_000;
/** The longest that a fault waits for its replacement, which may be looking for a leader that this fault prevents. */
const REPLACEMENT_WAIT_NS = 150 * NS_PER_MS;
/** The least time to wait for a restart, or for a write that the episode needs. */
const PATIENCE_MS = 5_000;
/** A fraction of `startMs` that ends before the timeout of the readiness probe. */
const RESTART_WAIT = 0.4;
/** The longest that a fault stays for a maintenance operation to complete. */
const MAINTENANCE_WAIT_NS = 2_000 * NS_PER_MS;
const NOT_YET = Number.POSITIVE_INFINITY;

/** When the steps of an episode start and end, as far as that is known at one moment. */
export class Timing {
  readonly #progress: Progress;
  readonly #planned: readonly EpisodeStep[];
  readonly #steps: readonly Step[];
  readonly #nowNs: TimeNs;
  readonly #options: TimingOptions;

  constructor(progress: Progress, steps: readonly Step[], nowNs: TimeNs, options: TimingOptions) {
    this.#progress = progress;
    this.#planned = progress.episode.steps;
    this.#steps = steps;
    this.#nowNs = nowNs;
    this.#options = options;
  }

  /** Null if the step's trigger has not fired in time, or if the chain ends before this step. */
  startNs(at: number): TimeNs | null {
    const { attempts, awaits, delay, dueNs, writtenNs } = this.#at(at);
    if (this.#planned[at]?.start === "instead" && this.#isStalled()) return null;
    const readyNs = this.#readyNs(at);
    if (readyNs === NOT_YET || attempts > 0) return Math.max(readyNs, dueNs);
    if (awaits === "write") return (writtenNs ?? readyNs + this.#writeWaitNs(1)) + this.#ns(delay);
    if (awaits !== undefined) {
      const firing = this.firingOf(at);
      if (firing) return firing.atNs + this.#ns(delay);
      const sinceNs = this.#planned[at]?.start === "with" ? this.#endOfEarlierNs(at) : readyNs;
      return this.#nowNs > sinceNs + TRIGGER_WAIT_NS ? null : this.#nowNs + TRIGGER_POLL_NS;
    }
    if (this.#planned[at]?.fault === "maintenance")
      return Math.max(
        readyNs + this.#ns(delay),
        this.#progress.maintainedNs + MAINTENANCE_GAP_MS * NS_PER_MS,
      );
    if (!this.#followsWrite(at)) return readyNs + this.#ns(delay);
    if (writtenNs === undefined) return readyNs + this.#ns(delay) + CRASH_WAIT_NS;
    return (
      writtenNs +
      1_000 * random(this.#options.seed, "lag", this.#progress.number, at).below(MAX_LAG_US)
    );
  }

  healNs(at: number): TimeNs {
    const { startMs = 0, toleratedOutageMs = Infinity } = this.#options;
    const { activeNs = 0, dueNs, fault } = this.#at(at);
    const isReplaced = this.#planned[at + 1]?.start === "instead" && this.#isComing(at + 1);
    const mayOverlap = this.#planned[at + 1]?.fault !== fault || this.#steps[at + 1]?.replaces;
    const waitNs = isReplaced && mayOverlap ? REPLACEMENT_WAIT_NS : 0;
    // A restarted node may not become ready until this fault ends.
    const restart = this.#restart();
    const restartWaitNs = Math.round(Math.max(PATIENCE_MS, RESTART_WAIT * startMs)) * NS_PER_MS;
    // Likewise, a maintenance operation may wait for the faulty node.
    const blocked = this.#steps.find(
      (it) => it.status === "injecting" && it.fault.name === "maintenance",
    );
    return Math.min(
      blocked ? Math.max(this.#endNs(at), blocked.invokedNs + MAINTENANCE_WAIT_NS) : NOT_YET,
      this.#isHeld(at) ? NOT_YET : this.#endNs(at) + waitNs,
      restart ? Math.max(dueNs, restart.invokedNs + restartWaitNs) : NOT_YET,
      activeNs + toleratedOutageMs * NS_PER_MS,
    );
  }

  wantsWrite(at: number): boolean {
    const { awaits, delay } = this.#planned[at] as EpisodeStep;
    if (awaits === "write") return this.#readyNs(at) <= this.#nowNs;
    return this.#followsWrite(at) && this.#readyNs(at) + this.#ns(delay) <= this.#nowNs;
  }

  firingOf(at: number): Firing | null {
    const { awaits } = this.#planned[at] as EpisodeStep;
    if (awaits === undefined) return null;
    return this.#options.triggers?.firstSince(awaits, this.#readyNs(at), this.#nowNs) ?? null;
  }

  /** Crashes are timed to lose a write that was just acknowledged, or a concurrent one. */
  #followsWrite(at: number): boolean {
    const { awaits, start } = this.#planned[at] as EpisodeStep;
    return (
      this.#steps[at]?.fault.isCrash === true && !awaits && (start === "with" || start === "after")
    );
  }

  /** The moment that the step's `start` names. */
  #readyNs(at: number): TimeNs {
    const { fault, start } = this.#planned[at] as EpisodeStep;
    if (start === "with" || at === 0) return this.#isBlocked(at) ? NOT_YET : this.#progress.startNs;
    if (start === "after") return this.#endOfEarlierNs(at);
    const previous = this.#steps[at - 1] as Step;
    if (previous.status === "due") return NOT_YET;
    // An admin operation is active from its request to its response.
    if (start === "during" && previous.fault.isAdminOperation) return previous.invokedNs;
    if (isOver(previous)) return previous.dueNs;
    if (previous.status === "injecting") return NOT_YET;
    if (start === "instead")
      return previous.status === "active" ? this.#endNs(at - 1) : previous.invokedNs;
    return previous.fault.name === fault ? NOT_YET : (this.#at(at - 1).activeNs ?? NOT_YET);
  }

  /** When an active step ends by its own `until` and `duration`. */
  #endNs(at: number): TimeNs {
    const { failovers, triggers } = this.#options;
    const { activeNs = 0, dueNs, duration, fault, until, value, writtenNs } = this.#at(at);
    if (until === undefined || "failoverWithinMs" in membersOf(value))
      return Math.max(dueNs, failovers?.heldUntilNs(fault, this.#nowNs) ?? 0);
    if (until === "first-step") {
      const { invokedNs, status } = this.#steps[0] as Step;
      if (at === 0 || status === "skipped") return dueNs;
      return status === "healing" || status === "done" ? invokedNs + this.#ns(duration) : NOT_YET;
    }
    // Where no leader is known, a new write shows the failover.
    if (until === "failover" || typeof until === "number") {
      const waitNs = this.#writeWaitNs(until === "failover" ? 1 : until);
      if (writtenNs === undefined && this.#planned[at]?.start === "instead" && this.#restart())
        return NOT_YET;
      return (writtenNs ?? this.#progress.changedNs + waitNs) + this.#ns(duration);
    }
    const latestNs = Math.min(this.#nowNs + TRIGGER_POLL_NS, activeNs + this.#ns(EVENT_WAIT));
    return (
      (triggers?.firstSince(until, activeNs, this.#nowNs)?.atNs ?? latestNs) + this.#ns(duration)
    );
  }

  /** Whether a step has waited in vain for the system to go on. It may be stuck, and another fault could revive it. */
  #isStalled(): boolean {
    return this.#steps.some(({ status }, at) => {
      const { activeNs = 0, until, writtenNs } = this.#at(at);
      if ((until !== "failover" && until !== 1) || writtenNs !== undefined) return false;
      if (activeNs > 0 && this.#steps[at + 1]?.status === "skipped") return true;
      if (status !== "active" || this.#restart()) return false;
      return this.#nowNs >= Math.max(activeNs + this.#writeWaitNs(1), this.#endNs(at));
    });
  }

  #restart(): Step | undefined {
    return this.#steps.find((it) => it.status === "healing" && it.fault.isCrash);
  }

  #writeWaitNs(count: number): TimeNs {
    const { failoverMs = USUAL_FAILOVER_MS, failovers } = this.#options;
    const waitMs = this.#progress.episode.needsProgress
      ? Math.max(PATIENCE_MS, failoverMs, 2 * (failovers?.longestMs ?? 0))
      : EVENT_WAIT * (failovers?.typicalMs ?? Math.max(failoverMs / 2, this.#progress.unitMs));
    return (
      Math.round(Math.max(waitMs, count > 1 ? SLOW_FAILOVER_MS : 0) + MS_PER_WRITE * (count - 1)) *
      NS_PER_MS
    );
  }

  /** Whether a later step has yet to start during this one. A lane cannot wait for a step of its own type. */
  #isHeld(at: number): boolean {
    const next = this.#planned[at + 1]?.fault;
    if (next === this.#planned[at]?.fault) return false;
    for (
      let later = at + 1;
      this.#planned[later]?.start === "during" && this.#planned[later]?.fault === next;
      later++
    )
      if (this.#isComing(later)) return true;
    return false;
  }

  /**
   * A step that is timed after the first one waits for its injection, because its targets may depend on that fault.
   * Links are degraded only after crashed nodes have restarted, and nodes do not crash while links heal.
   */
  #isBlocked(at: number): boolean {
    const own = this.#planned[at] as EpisodeStep;
    return this.#planned.some((other, place) => {
      const step = this.#steps[place] as Step;
      const isEarlier = other.start === "with" && !other.awaits && other.delay < own.delay;
      if (place === 0 && isEarlier && step.status === "injecting") return true;
      if (step.fault.isCrash) return isEarlier && !isOver(step) && degradesLinks(own);
      return step.status === "healing" && degradesLinks(other) && hasTrait(own.fault, "isCrash");
    });
  }

  #endOfEarlierNs(at: number): TimeNs {
    const earlier = this.#steps.slice(0, at);
    if (!earlier.every(isOver)) return NOT_YET;
    return Math.max(this.#progress.startNs, ...earlier.map(({ dueNs }) => dueNs));
  }

  #isComing(at: number): boolean {
    return this.#steps[at]?.status === "due" || this.#steps[at]?.status === "injecting";
  }

  #at(at: number) {
    const { attempts, dueNs, value } = this.#steps[at] as Step;
    const { awaits, delay, duration, fault, until } = this.#planned[at] as EpisodeStep;
    const { activeNs, writtenNs } = this.#progress.marks[at] ?? {};
    return { activeNs, attempts, awaits, delay, dueNs, duration, fault, until, value, writtenNs };
  }

  #ns(units: number): TimeNs {
    return Math.round(units * this.#progress.unitMs) * NS_PER_MS;
  }
}

function degradesLinks({ fault }: EpisodeStep): boolean {
  return hasTrait(fault, "needsLinks") && hasTrait(fault, "onlyDegrades");
}

/** The failover time before one is measured. A definition gives the longest one. */
export function assumedFailoverMs({
  failoverMs = USUAL_FAILOVER_MS,
}: Pick<TimingOptions, "failoverMs">): number {
  return Math.min(failoverMs || USUAL_FAILOVER_MS, Math.max(USUAL_FAILOVER_MS, failoverMs / 2));
}
