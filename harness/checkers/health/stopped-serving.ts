import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { RECOVERY_WAIT_MS } from "../../core/history/recovery-status.ts";
import { mayBeByDesign, wasServed } from "../../core/history/served.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { type CheckerResult, withDoubts } from "../../core/verdicts/verdict.ts";
import { usualError } from "./usual-error.ts";

/** The result of a run without faults in which the system worked, and then hung to the end. Null for any other run. */
export function stoppedServing(history: History): CheckerResult | null {
  // An exit has a finding of its own.
  const hasIncident = harnessNotes(history).some(({ note }) => note === "incident");
  if (hasIncident || faultWindows(history).length > 0) return null;
  const { operations } = history;
  const lastAt = operations.findLastIndex(({ completion }) => completion && wasServed(completion));
  const failed = operations
    .slice(lastAt + 1)
    .filter(({ completion }) => !completion || !mayBeByDesign(completion));
  const triedMs = ((failed.at(-1)?.invoke.time ?? 0) - (failed[0]?.invoke.time ?? 0)) / NS_PER_MS;
  if (lastAt === -1 || triedMs < RECOVERY_WAIT_MS) return null;
  const reason = `The system stopped serving without any fault: no operation succeeded in the last ${(triedMs / 1_000).toFixed(1)} s.${usualError(failed)}`;
  const name = "availability/no-recovery: nothing is served";
  return withDoubts({ valid: "unknown" }, [{ name, reason }]);
}
