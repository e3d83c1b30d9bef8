import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";
import { isEndOfOperation, offer } from "../schedule/lane.ts";
import { AvailabilityTracker } from "./availability-tracker.ts";
import {
  nextScenarioDueNs,
  type ScenarioSchedulerState,
  wantedAfter,
  withNextScenario,
} from "./next-scenario.ts";
import {
  afterAcknowledgement,
  afterCompletion,
  afterInvocation,
  awaitsClient,
  dueOf,
} from "./progress.ts";
import type { ScenarioSchedulerOptions, SchedulerFault } from "./scheduler-options.ts";
import { activeFaults, isOver, isStepBlocked, type StepState } from "./step-state.ts";

/**
 * The scenario scheduler: runs fault scenarios one after another and watches client operations. A scenario starts once
 * the previous one has healed and operations succeed again. A fault stays active a little longer if some operation type
 * has not yet succeeded during it.
 */
export function scenarioScheduler(options: ScenarioSchedulerOptions): Generator {
  return new ScenarioScheduler(options, {
    scenarios: 0,
    startedNs: 0,
    longestNs: 0,
    steps: [],
    quietNs: 0,
    seen: new Map(),
    tracker: new AvailabilityTracker(),
  });
}

class ScenarioScheduler implements Generator {
  readonly #options: ScenarioSchedulerOptions;
  readonly #state: ScenarioSchedulerState;

  constructor(options: ScenarioSchedulerOptions, state: ScenarioSchedulerState) {
    this.#options = options;
    this.#state = state;
  }

  next(context: Context): Next {
    const endNs = this.#options.endMs * NS_PER_MS;
    if (context.time >= endNs || this.#options.faults.length === 0) return { kind: "done" };
    const { tracker, steps } = this.#state;
    if (isOver(steps)) return this.#betweenScenarios(context, endNs);
    let wakeNs = endNs;
    for (const [at, entry] of steps.entries()) {
      const dueNs = dueOf(entry, tracker);
      if (dueNs === null || !context.isFree(entry.step.fault) || isStepBlocked(steps, at)) continue;
      if (dueNs <= context.time) return this.#offerStep(context, at);
      wakeNs = Math.min(wakeNs, dueNs);
    }
    return { kind: "pending", rest: this, standsUntil: wakeNs };
  }

  update(context: Context, event: GeneratorEvent): Generator {
    if (typeof event.thread === "number") return this.#afterClient(event);
    const { tracker, steps } = this.#state;
    const at = steps.findIndex(
      ({ step, status }) =>
        step.fault === event.thread && (status.kind === "starting" || status.kind === "stopping"),
    );
    const entry = steps[at];
    if (entry === undefined || !isEndOfOperation(context, event, entry.step.fault)) return this;
    const { step } = entry;
    const status = afterCompletion(entry, event, this.#options);
    const seen = new Map(this.#state.seen);
    if (status.kind === "active") seen.set(step.fault, (seen.get(step.fault) ?? 0) + 1);
    const next = this.#skipRepeatsIfLate(steps.with(at, { step, status }), seen, event.time);
    if (!isOver(next)) return this.#with({ steps: next, seen });
    return this.#with({ steps: next, seen, quietNs: event.time, tracker: tracker.afterScenario() });
  }

  #betweenScenarios(context: Context, endNs: TimeNs): Next {
    const dueNs = nextScenarioDueNs(this.#state, this.#options);
    if (dueNs > context.time)
      return { kind: "pending", rest: this, standsUntil: Math.min(dueNs, endNs) };
    return this.#with(withNextScenario(this.#state, this.#options, context.time)).next(context);
  }

  #offerStep(context: Context, at: number): Next {
    const { steps } = this.#state;
    const { step, status } = steps[at] as StepState;
    const { fault, target } = step;
    const { start, stop } = this.#options.faults.find((it) => it.name === fault) as SchedulerFault;
    const rest = this.#with({ steps: steps.with(at, { step, status: afterInvocation(status) }) });
    return status.kind === "due"
      ? offer(context, fault, context.time, start, { target }, rest)
      : offer(context, fault, context.time, stop, null, rest);
  }

  #afterClient({ f, time, type }: GeneratorEvent): Generator {
    if (f === undefined) return this;
    const { tracker, steps } = this.#state;
    if (type === "invoke") {
      const isTried = this.#options.mayStop?.(f) === true;
      const tried = isTried ? tracker.afterServing(f, false, activeFaults(steps)) : tracker;
      return this.#withService(tried.afterUse(f));
    }
    if (type !== "ok") return this;
    const served = this.#withService(tracker.afterServing(f, true, activeFaults(steps)));
    return f === "read" ? served : served.#afterWrite(time);
  }

  #afterWrite(nowNs: TimeNs): ScenarioScheduler {
    const { scenarios, steps } = this.#state;
    if (!steps.some((entry) => awaitsClient(entry, nowNs))) return this;
    const released = steps.map((entry, at) => {
      if (!awaitsClient(entry, nowNs)) return entry;
      const stream = random(this.#options.seed, "lag", scenarios, at);
      return { step: entry.step, status: afterAcknowledgement(nowNs, stream) };
    });
    return this.#with({ steps: released });
  }

  /** If the scenario is running long, skips steps that repeat a fault type, to leave time for unused types. */
  #skipRepeatsIfLate(
    steps: readonly StepState[],
    seen: ScenarioSchedulerState["seen"],
    nowNs: TimeNs,
  ): readonly StepState[] {
    const wanted = wantedAfter(nowNs - this.#state.startedNs, seen, this.#options);
    return steps.map((entry) =>
      entry.status.kind === "due" && !wanted.some(({ name }) => name === entry.step.fault)
        ? { step: entry.step, status: { kind: "over" } }
        : entry,
    );
  }

  #withService(tracker: AvailabilityTracker): ScenarioScheduler {
    return tracker === this.#state.tracker ? this : this.#with({ tracker });
  }

  #with(change: Partial<ScenarioSchedulerState>): ScenarioScheduler {
    return new ScenarioScheduler(this.#options, { ...this.#state, ...change });
  }
}
