import { FAULT_OUTCOMES, type FaultOutcome } from "../../core/faults.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { Json } from "../../core/json.ts";
import type {
  Context,
  Generator,
  GeneratorEvent,
  NemesisLane,
  Next,
} from "../../generator/generator.ts";

/** The number of attempts to heal a fault. After that, the failure remains in the history. */
export const MAX_HEAL_ATTEMPTS = 3;

/** Offers an operation to a lane at `atNs`, or now if that has passed. */
export function offer(
  context: Context,
  thread: NemesisLane,
  atNs: TimeNs,
  f: string,
  value: Json,
  rest: Generator,
): Next {
  const time = Math.max(atNs, context.time);
  return { kind: "op", op: { kind: "invoke", time, thread, f, value }, rest, standsUntil: time };
}

/** Nemesis invocations and completions have the same type. Only a completion leaves the lane free. */
export function isEndOfOperation(
  context: Context,
  event: GeneratorEvent,
  lane: NemesisLane,
): boolean {
  const isOperation = event.type !== "sleep" && event.type !== "log";
  return event.thread === lane && isOperation && context.isFree(lane);
}

/** The outcome of an operation. Without a record (the nemesis crashed or timed out), it counts as failed. */
export function outcomeOf({ value }: GeneratorEvent): FaultOutcome {
  if (typeof value !== "object" || value === null || !("outcome" in value)) return "failed";
  return FAULT_OUTCOMES.find((outcome) => outcome === value.outcome) ?? "failed";
}
