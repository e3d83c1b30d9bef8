import { faultBands } from "../../core/faults/fault-bands.ts";
import { beforeFinalReads } from "../../core/history/final-phase.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { overloadIn } from "../../core/history/notes.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { OVERLOAD_DEFAULTS } from "../../core/plans/overload.ts";

/** A period of a run, with the operations that were invoked in it. */
export interface LoadPhase {
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
  readonly operations: readonly Operation[];
}

/** The periods that the `recovery` checker compares. */
export interface LoadPhases {
  /** From the first operation until the overload or the first fault. */
  readonly before: LoadPhase;
  /** The overload. Null if the history has only faults. */
  readonly during: LoadPhase | null;
  /** From the end of the recovery time until the last operation. If that is too short, the end of the history. */
  readonly after: LoadPhase;
  /** When the overload and all faults had ended. Infinity if a fault was never healed. */
  readonly quietFromNs: TimeNs;
  /** Whether `after` starts before the recovery time is over. */
  readonly isCutShort: boolean;
}

/**
 * Splits a history around its overload and its faults. Final reads are omitted. Null if the history has neither.
 * @param recoveryMs Default: the recovery time of the history's overload, or else 5 seconds.
 */
export function loadPhases(history: History, recoveryMs?: number): LoadPhases | null {
  const overload = overloadIn(history);
  const { windowMs, recoveryMs: usualMs } = overload ?? OVERLOAD_DEFAULTS;
  const { operations } = beforeFinalReads(history);
  const disturbances = [...faultBands(history, "local"), ...(overload ? [overload] : [])];
  if (disturbances.length === 0) return null;
  const phase = (fromNs: TimeNs, toNs: TimeNs): LoadPhase => ({
    fromNs,
    toNs,
    operations: operations.filter(({ invoke }) => fromNs <= invoke.time && invoke.time < toNs),
  });
  const startNs = disturbances.reduce((first, it) => Math.min(first, it.fromNs), Infinity);
  const quietFromNs = disturbances.reduce((last, it) => Math.max(last, it.toNs ?? Infinity), 0);
  const endNs = (operations.at(-1)?.invoke.time ?? 0) + 1;
  const deadlineNs = quietFromNs + (recoveryMs ?? usualMs) * NS_PER_MS;
  // The last operation comes a little before the end of the window.
  const isCutShort = endNs - deadlineNs < 0.75 * windowMs * NS_PER_MS;
  const lastWindowNs = Math.min(endNs, Math.max(quietFromNs, endNs - windowMs * NS_PER_MS));
  return {
    before: phase(operations[0]?.invoke.time ?? 0, startNs),
    during: overload && phase(overload.fromNs, overload.toNs),
    after: phase(isCutShort ? lastWindowNs : deadlineNs, endNs),
    quietFromNs,
    isCutShort,
  };
}
