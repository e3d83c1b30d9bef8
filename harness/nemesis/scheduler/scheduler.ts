import { isFaultRecord } from "../../core/faults/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { type Json, membersOf } from "../../core/values/json.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";
import type { Failovers } from "./failovers.ts";
import { type Injection, isOver, type Lane, type Policy, type Step } from "./policy.ts";

const INJECT_RETRY_NS = 150 * NS_PER_MS;
const HEAL_RETRY_NS = 500 * NS_PER_MS;
/** After this many attempts to heal a fault, the failure remains in the history. */
const MAX_HEAL_ATTEMPTS = 3;
/** An attempt that took this long has timed out. Repeating it would only delay the recovery of the system. */
const SLOW_HEAL_NS = 15_000 * NS_PER_MS;
/** After the other faults are healed, a system may need time before it accepts admin requests. */
const MAX_RESTORE_ATTEMPTS = 20;

/** What keeps a fault active after its time is up. Default: nothing. */
export interface Waits {
  readonly failovers?: Failovers | null;
  /**
   * How much longer a fault may last until an operation has met it. The scheduler must then see the clients' events.
   * A crash does not wait, because the operations before and after the restart test it.
   */
  readonly operationWaitMs?: number;
}

/**
 * The fault scheduler. It injects the faults that the policy chooses, reads the verification in each record, retries an
 * injection that was skipped or a heal that failed, and heals each fault when its time is up. An injection that failed
 * is healed too, because it may have had a partial effect.
 */
export function faultScheduler(policy: Policy, waits: Waits = {}): Generator {
  return new Scheduler(policy, [], waits);
}

/** Heals whatever the fault left active, and undoes admin operations. */
export function finalHeal(fault: Lane, stopValue: Json = null): Generator {
  const step = stepOf({ fault, value: null, stopValue, atNs: 0, healAt: () => 0 });
  return new Scheduler({ next: () => ({ kind: "done" }) }, [{ ...step, status: "active" }], {});
}

class Scheduler implements Generator {
  readonly #policy: Policy;
  readonly #steps: readonly Step[];
  readonly #waits: Waits;

  constructor(policy: Policy, steps: readonly Step[], waits: Waits) {
    this.#policy = policy;
    this.#steps = steps;
    this.#waits = waits;
  }

  next(context: Context): Next {
    if (this.#steps.every(isOver)) return this.#decide(context);
    let standsUntil = Number.POSITIVE_INFINITY;
    for (const [at, step] of this.#steps.entries()) {
      const dueNs = this.#dueNs(step, at, context);
      if (dueNs === null) {
        const skipped: Step = { ...step, status: "skipped", dueNs: context.time };
        return this.#with(this.#policy, this.#steps.with(at, skipped)).next(context);
      }
      if (dueNs <= context.time) return this.#invoke(step, at, context.time);
      if (this.#policy.isExact && Number.isFinite(dueNs)) return this.#invoke(step, at, dueNs);
      standsUntil = Math.min(standsUntil, dueNs);
    }
    return { kind: "pending", rest: this, standsUntil };
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const steps = typeof event.thread === "number" ? this.#met(event) : this.#after(event, context);
    const policy = this.#policy.observe?.(event, steps) ?? this.#policy;
    return policy === this.#policy && steps === this.#steps ? this : this.#with(policy, steps);
  }

  #decide(context: Context): Next {
    const decision = this.#policy.next(context.time, this.#steps);
    if (decision.kind === "done") return decision;
    if (decision.kind === "wait")
      return { kind: "pending", rest: this, standsUntil: decision.untilNs };
    return this.#with(decision.rest, decision.injections.map(stepOf)).next(context);
  }

  /** A lane runs its steps in order, because healing a fault heals all of its injections. */
  #dueNs(step: Step, at: number, context: Context): TimeNs | null {
    const { fault, status } = step;
    const first = this.#steps.findIndex((it) => it.fault.name === fault.name && !isOver(it));
    const mayReplace = step.replaces && first === at - 1 && this.#steps[first]?.status === "active";
    if (
      (first !== at && !mayReplace) ||
      (status !== "due" && status !== "active") ||
      !context.isFree(fault.name)
    )
      return Number.POSITIVE_INFINITY;
    const dueNs = this.#policy.dueNs
      ? this.#policy.dueNs(this.#steps, at, context.time)
      : step.dueNs;
    if (dueNs === null || status === "due") return dueNs;
    const heldNs = this.#waits.failovers?.heldUntilNs(fault.name, context.time) ?? 0;
    const waitMs = this.#awaitsOperation(step) ? (this.#waits.operationWaitMs ?? 0) : 0;
    return Math.max(dueNs, heldNs, waitMs > 0 ? step.dueNs + waitMs * NS_PER_MS : 0);
  }

  #awaitsOperation({ attempts, fault, hasDuration, isMet, status }: Step): boolean {
    return status === "active" && !isMet && attempts === 0 && !hasDuration && !fault.isCrash;
  }

  #met({ f }: GeneratorEvent): readonly Step[] {
    const isWaiting = (step: Step): boolean => this.#awaitsOperation(step);
    if (!this.#waits.operationWaitMs || f === undefined || !this.#steps.some(isWaiting))
      return this.#steps;
    return this.#steps.map((step) => (isWaiting(step) ? { ...step, isMet: true } : step));
  }

  #invoke(step: Step, at: number, time: TimeNs): Next {
    const { name: thread, start, stop } = step.fault;
    const isStart = step.status === "due";
    const invoked: Step = { ...step, status: isStart ? "injecting" : "healing", invokedNs: time };
    const op = isStart
      ? { f: start, value: this.#policy.startValue?.(this.#steps, at, time) ?? step.value }
      : { f: stop, value: step.stopValue ?? null };
    const rest = this.#with(this.#policy, this.#steps.with(at, invoked));
    return { kind: "op", op: { kind: "invoke", time, thread, ...op }, rest, standsUntil: time };
  }

  /** Nemesis invocations and completions have the same type. Only a completion leaves the lane free. */
  #after(event: GeneratorEvent, context: Context): readonly Step[] {
    const at = this.#steps.findIndex(
      ({ fault, status }) =>
        fault.name === event.thread && (status === "injecting" || status === "healing"),
    );
    const step = this.#steps[at];
    if (step === undefined || !context.isFree(event.thread)) return this.#steps;
    const steps = this.#steps.with(at, { ...step, ...afterCompletion(step, event) });
    const replaced = steps[at - 1];
    const hasReplaced =
      replaced?.status === "active" &&
      replaced.fault.name === step.fault.name &&
      steps[at]?.status === "active";
    return hasReplaced
      ? steps.with(at - 1, { ...replaced, status: "done", dueNs: event.time })
      : steps;
  }

  #with(policy: Policy, steps: readonly Step[]): Scheduler {
    return new Scheduler(policy, steps, this.#waits);
  }
}

function stepOf(injection: Injection): Step {
  const { atNs: dueNs } = injection;
  return { ...injection, status: "due", dueNs, invokedNs: 0, attempts: 0, isMet: false };
}

/** An operation without a record (the nemesis threw or timed out) counts as failed. */
function afterCompletion(step: Step, { time, value }: GeneratorEvent): Partial<Step> {
  const outcome = isFaultRecord(value) ? value.outcome : "failed";
  const { fault, retries = 0 } = step;
  const attempts = step.attempts + 1;
  if (step.status === "healing") {
    const most = fault.isAdminOperation ? MAX_RESTORE_ATTEMPTS : MAX_HEAL_ATTEMPTS;
    const isLast = attempts >= most || time - step.invokedNs > SLOW_HEAL_NS;
    if (outcome === "healed" || isLast) return { status: "done", dueNs: time };
    return { status: "active", dueNs: time + HEAL_RETRY_NS, attempts };
  }
  // An admin request that got no response may still take effect.
  if (outcome !== "skipped" || (fault.isAdminOperation && membersOf(value).effect)) {
    const dueNs = step.healAt(step.invokedNs, time);
    return dueNs === null
      ? { status: "done", dueNs: time }
      : { status: "active", dueNs, attempts: 0 };
  }
  if (attempts > retries) return { status: "skipped", dueNs: time };
  return { status: "due", dueNs: time + INJECT_RETRY_NS, attempts };
}
