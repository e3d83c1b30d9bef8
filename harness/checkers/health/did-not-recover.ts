import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import {
  heals,
  isUnserved,
  RECOVERY_WAIT_MS,
  recoveryStatus,
  servesNothing,
  type TypeStatus,
  type WorkloadOfClient,
} from "../../core/history/recovery-status.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { renderResult, renderText } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { withDoubts } from "../../core/verdicts/verdict.ts";
import { usualError } from "./usual-error.ts";

/** While other types are served, a type that fails for less than this after the last heal leaves the run valid. */
const MIN_EVIDENCE_MS = 5_000;

const REFUSAL_HINT =
  " If the system rejects these requests by design, throw new DefiniteFailure(message, { served: true }).";

export interface RecoveryRules {
  readonly workloadOf?: WorkloadOfClient | undefined;
  /** If true, it is a violation if nothing succeeds after the last heal. Default: the result is unknown. */
  readonly requireRecovery?: boolean;
  /** Whether to measure each operation type, and to require that each recovers. Default: true. */
  readonly byType?: boolean;
  /** If true, requests that the simulator awaited in vain are no violation. Default: false. */
  readonly failsWithoutFaults?: boolean;
  /** Whether the user wrote the client, and so can act on a hint about its errors. Default: false. */
  readonly hasOwnClient?: boolean;
}

/** Checks whether the system served its clients again after the last heal. */
export function checkRecovery(history: History, options: RecoveryRules): CheckerResult {
  const { byType = true, hasOwnClient = false, requireRecovery = false } = options;
  const heal = heals(history).findLast(({ isComplete }) => isComplete);
  if (heal === undefined) return { valid: true };
  const types = recoveryStatus(history, { since: heal.index, workloadOf: options.workloadOf });
  const isDown = servesNothing(types);
  const isFaultActive = faultWindows(history).some(({ toNs }) => toNs === null);
  if (!isDown && (!byType || isFaultActive)) return { valid: true };
  if (types.every(({ state }) => state === "unsent"))
    return notTested("No operation was invoked after the last heal.");

  const unserved = types.filter((it) => isUnserved(it) && (isDown || it.firstServed !== null));
  if (unserved.length === 0) return { valid: true };
  const isRefused = unserved.every((it) => it.state === "refused" && it.firstServed !== null);
  if (isRefused && options.failsWithoutFaults)
    return notTested(`The system refuses ${namesOf(unserved)} without faults too.${REFUSAL_HINT}`);
  const triedMs = (type: TypeStatus) => (lastTryNs(history, type) - heal.timeNs) / NS_PER_MS;
  const lost = unserved.filter((type) => isDown || triedMs(type) >= MIN_EVIDENCE_MS);
  if (lost.length === 0)
    return notTested(
      `No ${namesOf(unserved)} operation succeeded in the short time after the last heal.`,
    );

  const longestMs = Math.max(...lost.map(triedMs));
  const which = isDown ? "" : `${namesOf(lost)} `;
  const hint = hasOwnClient && isRefused ? REFUSAL_HINT : "";
  const error = usualError(
    lost.flatMap((it) => it.failedRows.map((row) => history.operationAt(row))),
  );
  const seen = text`no ${which}operation succeeded in the ${(longestMs / 1_000).toFixed(1)} s after the last heal (${opRef(heal.index)}: ${heal.description}).${hint}`;
  if (longestMs < RECOVERY_WAIT_MS && !requireRecovery) {
    const reason = text`The history ends too soon to show recovery: ${seen} Let the clients try for ${RECOVERY_WAIT_MS / 1_000} s, as faultline run does.${error}`;
    return renderResult({ valid: "unknown", reason }, history);
  }
  const reason = text`The system did not recover: ${seen}${error}`;
  const details = { didNotRecover: lost.map(({ type }) => type) };
  // The name leaves out the workloads, which differ between the runs of a hunt.
  const dead = new Set(lost.map(({ type }) => type.replace(/ of .*/, "")));
  const name = `availability/no-recovery: ${isDown ? "nothing is served" : `${[...dead].sort().join(", ")} not served`}`;
  if (!requireRecovery)
    return withDoubts({ valid: "unknown", details }, [
      { name, reason: renderText(reason, history) },
    ]);
  const findings = [{ anomaly: "no-recovery", message: reason, ops: [heal.index] }];
  return renderResult({ valid: false, reason, findings, details }, history);
}

function lastTryNs({ columns }: History, { failedRows }: TypeStatus): TimeNs {
  const row = failedRows.at(-1) ?? 0;
  return columns.outcome(row) === "open" ? columns.startNs(row) : columns.endNs(row);
}

function namesOf(types: readonly TypeStatus[]): string {
  return types.map(({ type }) => `'${type}'`).join(" or ");
}

function notTested(message: string): CheckerResult {
  return { valid: true, notTested: [{ kind: "recovery", message: `Recovery: ${message}` }] };
}
