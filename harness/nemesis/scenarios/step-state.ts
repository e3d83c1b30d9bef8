import type { FaultName } from "../../core/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { hasTrait } from "../faults/registry.ts";
import type { ScenarioStep } from "./select-scenario.ts";

/** The progress of a scenario step. */
export type Status =
  | {
      readonly kind: "due";
      readonly atNs: TimeNs;
      readonly tries: number;
      /** If true, from `atNs` the step waits briefly for a successful write, and starts just after it. */
      readonly awaitsClient: boolean;
    }
  | { readonly kind: "starting"; readonly tries: number }
  | { readonly kind: "active"; readonly untilNs: TimeNs; readonly latestNs: TimeNs }
  | { readonly kind: "stop-due"; readonly atNs: TimeNs; readonly attempt: number }
  | { readonly kind: "stopping"; readonly attempt: number }
  | { readonly kind: "over" };

export interface StepState {
  readonly step: ScenarioStep;
  readonly status: Status;
}

/** The initial state of the steps of a scenario that starts now. */
export function initialStepStates(
  scenario: readonly ScenarioStep[],
  nowNs: TimeNs,
): readonly StepState[] {
  return scenario.map((step) => ({
    step,
    status: {
      kind: "due",
      atNs: nowNs + step.afterMs * NS_PER_MS,
      tries: 0,
      // Crashes are timed to lose a write that was just acknowledged, or a concurrent one.
      awaitsClient: hasTrait(step.fault, "isCrash"),
    },
  }));
}

export function isOver(steps: readonly StepState[]): boolean {
  return steps.every(({ status }) => status.kind === "over");
}

export function activeFaults(steps: readonly StepState[]): readonly FaultName[] {
  return steps.flatMap(({ status, step }) => (status.kind === "active" ? [step.fault] : []));
}

/**
 * Whether a step must wait for another step. It waits for an earlier step of the same fault type to finish. If it is
 * scheduled after the scenario's first step, it also waits for that fault to be active, because its targets may depend
 * on that fault and injection on real nodes takes time.
 */
export function isStepBlocked(steps: readonly StepState[], at: number): boolean {
  const own = steps[at] as StepState;
  const first = steps[0] as StepState;
  if (first.status.kind === "starting" && first.step.afterMs < own.step.afterMs) return true;
  return steps.some(
    (other, place) =>
      (place < at && other.step.fault === own.step.fault && other.status.kind !== "over") ||
      (own.status.kind === "due" && conflictsWith(other, own.step)),
  );
}

/** A packet fault must wait for crashed nodes to restart, and a crash must wait while a packet fault is healing. */
function conflictsWith({ status, step }: StepState, { afterMs, fault }: ScenarioStep): boolean {
  if (fault === "packet")
    return hasTrait(step.fault, "isCrash") && step.afterMs < afterMs && status.kind !== "over";
  return hasTrait(fault, "isCrash") && step.fault === "packet" && status.kind === "stopping";
}
