import { assertNever } from "../../core/assert.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Random } from "../../core/random.ts";
import type { GeneratorEvent } from "../../generator/generator.ts";
import { MAX_HEAL_ATTEMPTS, outcomeOf } from "../schedule/lane.ts";
import type { AvailabilityTracker } from "./availability-tracker.ts";
import {
  failoverNs,
  partOfIntervalNs,
  type ScenarioSchedulerOptions,
} from "./scheduler-options.ts";
import type { ScenarioStep } from "./select-scenario.ts";
import type { Status, StepState } from "./step-state.ts";

/** Fractions of an interval. */
const RETRY = 0.03;
/** A survivable fault is extended by this much if operations have not succeeded yet, to allow for an election. */
const LONGER = 0.25;

const MAX_TRIES = 4;
const QUORUM_TARGETS: readonly string[] = ["all", "majority"];
const WRITE_WAIT_NS = 100 * NS_PER_MS;
/** An acknowledged write usually reaches all replicas' disks within this time. */
const MAX_LAG_US = 4_000;

/** When the step's next operation is due. Null if the step is finished or its lane is still busy. */
export function dueOf({ status, step }: StepState, tracker: AvailabilityTracker): TimeNs | null {
  switch (status.kind) {
    case "due":
      return status.awaitsClient ? status.atNs + WRITE_WAIT_NS : status.atNs;
    case "stop-due":
      return status.atNs;
    case "active":
      return tracker.isServedUnder(step.fault) ? status.untilNs : status.latestNs;
    case "starting":
    case "stopping":
    case "over":
      return null;
    default:
      return assertNever(status);
  }
}

/** The status after the step's due operation has been invoked. */
export function afterInvocation(status: Status): Status {
  if (status.kind === "due") return { kind: "starting", tries: status.tries };
  return { kind: "stopping", attempt: status.kind === "stop-due" ? status.attempt : 1 };
}

/** The status after the operation completes. A skipped injection or a failed heal is retried soon. */
export function afterCompletion(
  { step, status }: StepState,
  completion: GeneratorEvent,
  options: ScenarioSchedulerOptions,
): Status {
  const outcome = outcomeOf(completion);
  const soonNs = completion.time + partOfIntervalNs(options, RETRY);
  if (status.kind === "starting") {
    if (outcome !== "skipped") return activeSince(completion.time, step, options);
    const tries = status.tries + 1;
    return tries < MAX_TRIES
      ? { kind: "due", atNs: soonNs, tries, awaitsClient: false }
      : { kind: "over" };
  }
  const attempt = status.kind === "stopping" ? status.attempt : 1;
  if (outcome === "healed" || attempt >= MAX_HEAL_ATTEMPTS) return { kind: "over" };
  return { kind: "stop-due", atNs: soonNs, attempt: attempt + 1 };
}

function activeSince(nowNs: TimeNs, step: ScenarioStep, options: ScenarioSchedulerOptions): Status {
  const untilNs = nowNs + step.lastsMs * NS_PER_MS;
  const longerNs = Math.max(partOfIntervalNs(options, LONGER), failoverNs(options));
  return { kind: "active", untilNs, latestNs: untilNs + (isSurvivable(step) ? longerNs : 0) };
}

/** Whether operations can succeed during the step. They cannot if a node fault affects a majority. */
function isSurvivable({ fault, target }: ScenarioStep): boolean {
  return fault === "partition" || !QUORUM_TARGETS.includes(target);
}

export function awaitsClient({ status }: StepState, nowNs: TimeNs): boolean {
  return status.kind === "due" && status.awaitsClient && status.atNs <= nowNs;
}

/** The status after the write that the step was waiting for is acknowledged. */
export function afterAcknowledgement(nowNs: TimeNs, stream: Random): Status {
  const atNs = nowNs + 1_000 * stream.below(MAX_LAG_US);
  return { kind: "due", atNs, tries: 0, awaitsClient: false };
}
