import { assertNever } from "../../core/assert.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";
import { pendingUntilEvent } from "../../generator/index.ts";
import { isEndOfOperation, MAX_HEAL_ATTEMPTS, offer, outcomeOf } from "./lane.ts";
import { type FaultPlan, fractionMs, type Round, roundOf, targetOf } from "./rounds.ts";

/** The retry delay after a skipped start or failed stop, and a fault's minimum duration. A fraction of the interval. */
const SHORT = 0.1;

/**
 * Starts and stops one fault indefinitely: once per round, or several times if it flaps. Rounds last one interval and
 * start, for all lanes, when the generator is first polled. `rounds.ts` decides in which rounds a fault occurs, and
 * when. No fault is active at the boundary between rounds, so clients can observe whether the cluster recovers.
 *
 * A round's random choices depend only on the seed, the lane and the round number. A slow driver can delay a stop or
 * cause a round to be skipped, but other rounds are unaffected. If a start is skipped (there is no leader, or another
 * fault has all nodes down), the next target is tried as long as the round has time left.
 */
export function faultRounds(plan: FaultPlan): Generator {
  return new FaultRounds(plan, null, { kind: "unanchored" });
}

type Step =
  /** Not polled yet, so the start time of the first round is unknown. */
  | { readonly kind: "unanchored" }
  | { readonly kind: "start-due"; readonly atNs: TimeNs }
  | { readonly kind: "starting"; readonly begunNs: TimeNs }
  | { readonly kind: "stop-due"; readonly atNs: TimeNs; readonly attempt: number }
  | { readonly kind: "stopping"; readonly attempt: number };

interface Progress {
  /** When the first round began. */
  readonly epochNs: TimeNs;
  readonly round: number;
  /** The number of start operations invoked so far. */
  readonly starts: number;
}

class FaultRounds implements Generator {
  readonly #plan: FaultPlan;
  readonly #progress: Progress | null;
  readonly #step: Step;

  constructor(plan: FaultPlan, progress: Progress | null, step: Step) {
    this.#plan = plan;
    this.#progress = progress;
    this.#step = step;
  }

  next(context: Context): Next {
    const { lane, start, stop } = this.#plan;
    const step = this.#step;
    if (!context.isFree(lane)) return pendingUntilEvent(this);
    switch (step.kind) {
      case "unanchored":
        return this.#anchor(context.time);
      case "start-due": {
        const progress = this.#reached();
        const begunNs = Math.max(step.atNs, context.time);
        const after = { ...progress, starts: progress.starts + 1 };
        const rest = this.#with(after, { kind: "starting", begunNs });
        const value = { target: targetOf(this.#plan, progress.starts) };
        return offer(context, lane, begunNs, start, value, rest);
      }
      case "stop-due": {
        // Do not offer the stop before it is due. A time limit ends a generator whose next operation lies beyond the
        // limit, and the final heal would then run immediately, however much time was left.
        if (step.atNs > context.time)
          return { kind: "pending", rest: this, standsUntil: step.atNs };
        const rest = this.#with(this.#reached(), { kind: "stopping", attempt: step.attempt });
        return offer(context, lane, step.atNs, stop, null, rest);
      }
      case "starting":
      case "stopping":
        return pendingUntilEvent(this);
      default:
        return assertNever(step);
    }
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const step = this.#step;
    if (!isEndOfOperation(context, event, this.#plan.lane)) return this;
    if (step.kind === "starting") return this.#afterStart(step.begunNs, event);
    if (step.kind === "stopping") return this.#afterStop(step.attempt, event);
    return this;
  }

  #afterStart(begunNs: TimeNs, event: GeneratorEvent): Generator {
    const progress = this.#reached();
    const soonNs = event.time + this.#shortNs();
    if (outcomeOf(event) === "skipped") return this.#startFrom(progress, progress.round, soonNs);
    const { startNs, stopNs, latestNs, flapNs } = this.#roundOf(progress);
    const lastsNs = flapNs ?? stopNs - startNs;
    const dueNs = Math.min(begunNs + lastsNs, progress.epochNs + latestNs);
    const leastNs = event.time + Math.min(lastsNs, this.#shortNs());
    return this.#with(progress, { kind: "stop-due", atNs: Math.max(dueNs, leastNs), attempt: 1 });
  }

  #afterStop(attempt: number, event: GeneratorEvent): Generator {
    const progress = this.#reached();
    if (outcomeOf(event) === "healed") return this.#afterHeal(progress, event.time);
    if (attempt >= MAX_HEAL_ATTEMPTS)
      return this.#startFrom(progress, progress.round + 1, event.time);
    const atNs = event.time + this.#shortNs();
    return this.#with(progress, { kind: "stop-due", atNs, attempt: attempt + 1 });
  }

  /** A flapping fault restarts within its round, until the time at which it would have stopped without flapping. */
  #afterHeal(progress: Progress, nowNs: TimeNs): Generator {
    const { stopNs, flapNs } = this.#roundOf(progress);
    const againNs = nowNs + (flapNs ?? 0);
    return flapNs !== null && againNs < progress.epochNs + stopNs
      ? this.#startFrom(progress, progress.round, againNs)
      : this.#startFrom(progress, progress.round + 1, nowNs);
  }

  /** Fixes the start time with a zero-length sleep, because state is kept only when an offered operation is taken. */
  #anchor(time: TimeNs): Next {
    const thread = this.#plan.lane;
    const rest = this.#startFrom({ epochNs: time, round: 0, starts: 0 }, 0, time);
    return { kind: "op", op: { kind: "sleep", time, thread, durationNs: 0 }, rest };
  }

  /** Waits for the start of `round`, or of the first later round that has time left for a fault. */
  #startFrom(progress: Progress, round: number, nowNs: TimeNs): FaultRounds {
    const sinceNs = nowNs - progress.epochNs;
    for (let candidate = round; ; candidate++) {
      const times = roundOf(this.#plan, candidate);
      if (times === null || sinceNs + this.#shortNs() > times.latestNs) continue;
      const atNs = progress.epochNs + Math.max(times.startNs, sinceNs);
      return this.#with({ ...progress, round: candidate }, { kind: "start-due", atNs });
    }
  }

  #roundOf({ round }: Progress): Round {
    const times = roundOf(this.#plan, round);
    if (times === null) throw new Error("Invariant broken: a fault in a round that its lane skips");
    return times;
  }

  #shortNs(): TimeNs {
    return fractionMs(SHORT, this.#plan) * NS_PER_MS;
  }

  #reached(): Progress {
    if (this.#progress === null)
      throw new Error("Invariant broken: a fault before its first round");
    return this.#progress;
  }

  #with(progress: Progress, step: Step): FaultRounds {
    return new FaultRounds(this.#plan, progress, step);
  }
}
