import type { TimeNs } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import type { GeneratorEvent } from "../../generator/generator.ts";
import type { Fault } from "../fault.ts";

/** The operations that inject and heal a fault. They run on the lane with the fault's name. */
export type Lane = Pick<Fault<string>, "name" | "start" | "stop" | "isAdminOperation" | "isCrash">;

/** One injection of a fault, as a policy chose it. */
export interface Injection {
  readonly fault: Lane;
  /** The value of the start operation: a target, or explicit nodes. */
  readonly value: Json;
  /** The value of the stop operation. Default: null. */
  readonly stopValue?: Json;
  /** When to inject the fault. If the time has passed, it is injected as soon as its lane is free. */
  readonly atNs: TimeNs;
  /** When to heal the fault, given when its injection started and completed. Null leaves it to the final heal. */
  healAt(invokedNs: TimeNs, completedNs: TimeNs): TimeNs | null;
  /** The number of retries if the fault cannot be injected at the time, as when there is no leader. Default: 0. */
  readonly retries?: number;
  /** True if it may start while the injection before it is active on the same lane. That one then needs no heal. */
  readonly replaces?: boolean;
  /** True if the user chose the duration, so the fault does not wait for an operation. */
  readonly hasDuration?: boolean;
}

/** An injection and its progress. */
export interface Step extends Injection {
  readonly status: "due" | "injecting" | "active" | "healing" | "skipped" | "done";
  /** When the next operation is due. Once the step is skipped or done, the time at which it ended. */
  readonly dueNs: TimeNs;
  /** When the latest operation was invoked. */
  readonly invokedNs: TimeNs;
  /** The number of attempts at the current operation that had no effect. */
  readonly attempts: number;
  /** Whether a client has invoked or completed an operation while the fault was active. */
  readonly isMet: boolean;
}

export type Decision =
  | {
      readonly kind: "inject";
      readonly injections: readonly Injection[];
      readonly rest: Policy;
    }
  | { readonly kind: "wait"; readonly untilNs: TimeNs }
  | { readonly kind: "done" };

/** Chooses which faults come next, and when. A policy is an immutable value, like a generator. */
export interface Policy {
  /**
   * Whether operations must start at exactly their time. They are then offered in advance, which suits only a policy
   * with one injection at a time and no triggers. Default: up to one polling interval late while clients are waiting.
   */
  readonly isExact?: true;
  /** Called when all earlier injections are over. @param last the steps of the previous decision. */
  next(nowNs: TimeNs, last: readonly Step[]): Decision;
  /**
   * When the next operation of `steps[at]` is due, for steps that wait for a trigger. Null skips a step that has not
   * been injected. Default: the step's `dueNs`.
   */
  dueNs?(steps: readonly Step[], at: number, nowNs: TimeNs): TimeNs | null;
  /** The value of the start operation of `steps[at]`, for steps whose trigger decides it. Default: the step's `value`. */
  startValue?(steps: readonly Step[], at: number, nowNs: TimeNs): Json;
  /** The policy after an event of a client or a lane. `steps` already reflect the event. */
  observe?(event: GeneratorEvent, steps: readonly Step[]): Policy;
}

export function isOver({ status }: Step): boolean {
  return status === "done" || status === "skipped";
}

/** The decision for a single injection. */
export function inject(injection: Injection, rest: Policy): Decision {
  return { kind: "inject", injections: [injection], rest };
}
