import { faultWindows } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { recoveryStatus, servesNothing } from "../../core/history/recovery-status.ts";
import { wasExecuted } from "../../core/history/served.ts";
import { nothing } from "../../generator/index.ts";
import type { Journal } from "./journal.ts";
import { onClient, probeUntilServed } from "./recovery-probes.ts";
import {
  type FailedWait,
  isExcused,
  type RecoveryOptions,
  retryUntilRecovered,
  type WaitingPhase,
} from "./recovery-wait.ts";
import { hasStoppedWorking, lastAttempt, unservedRequests } from "./unserved-requests.ts";

interface FinalReads {
  hasReads(): boolean;
  /** Runs the final operations, if there are any, with fewer retries if `isBrief`. */
  read(isBrief?: boolean): Promise<void>;
}

/**
 * Ends a simulated run. First waits until all nodes are up and each operation type is served, and then until the final
 * operations succeed. If either wait fails, adds an `unrecovered` note to the history.
 */
export async function requireRecovery(
  phase: WaitingPhase,
  options: RecoveryOptions,
  final: FinalReads,
): Promise<void> {
  if (isExcused(phase, options)) return final.read();
  const failed = await probeUntilServed(phase, options, final.hasReads);
  if (await hasEnded(phase)) return;
  if (failed) {
    // The final state may show a worse violation, such as lost data.
    if (failed.nodes.length === 0) await final.read(true);
    return noteUnrecovered(phase.journal, failed);
  }
  const hadFaults = faultWindows(phase.journal.history()).length > 0;
  if (hadFaults || options.isAlwaysProbed) await requireFinalReads(phase, options, final);
  else await final.read();
}

/** Repeats the final operations that failed until they succeed, and then runs all of them again. */
async function requireFinalReads(
  phase: WaitingPhase,
  options: RecoveryOptions,
  final: FinalReads,
): Promise<void> {
  const { drive, homes, journal } = phase;
  await final.read(true);
  // A final read that is rejected leaves nothing to check, so only a result counts.
  const query = { since: finalPhaseIndex(journal.history()), isServed: wasExecuted };
  const failing = () => unservedRequests(journal.history(), query, options.isPerNode ? homes : []);
  if (failing().length === 0 || (await hasEnded(phase))) return;

  const failed = await retryUntilRecovered(phase, options, async () => {
    for (const request of failing()) {
      const { f, key, process, value } = lastAttempt(journal.history(), request).invoke;
      const again = { f, value, ...(key !== undefined && { key }) };
      if (!(await drive(onClient(Number(process) % homes.length, [again])))) return null;
    }
    return { nodes: [], requests: failing() };
  });
  if (failed) noteUnrecovered(journal, failed);
  else if (!(await hasEnded(phase))) await final.read();
}

/** Whether Ctrl-C or a violated invariant has ended the run. */
async function hasEnded({ drive }: WaitingPhase): Promise<boolean> {
  return !(await drive(nothing));
}

function noteUnrecovered(journal: Journal, { nodes, requests, since, ...wait }: FailedWait): void {
  const history = journal.history();
  journal.note({
    note: "unrecovered",
    ...wait,
    nodes: [...nodes],
    requests: requests.map((request) => ({
      type: request.type,
      ...(request.node !== undefined && { node: request.node }),
      index: lastAttempt(history, request).invoke.index,
    })),
    hasStopped:
      requests.some(hasStoppedWorking) && servesNothing(recoveryStatus(history, { since })),
  });
}
