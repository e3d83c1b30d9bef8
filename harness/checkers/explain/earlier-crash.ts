import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import type { CheckerResult, Finding } from "../../core/verdicts/verdict.ts";
import { crashGroup } from "../health/crash-group.ts";

/** These checkers report the crash itself, or name their findings exactly anyway. */
const UNCHANGED = ["nodes", "logs", "invariants", "availability"];

/**
 * Adds to each finding the crash that can have caused it. A user can then accept the tasks that one known crash loses,
 * without hiding all other lost tasks.
 */
export function withEarlierCrash(
  checker: string,
  result: CheckerResult,
  history: History,
): CheckerResult {
  if (result.valid !== false || !result.findings || UNCHANGED.includes(checker)) return result;
  const exits = notedLines(history).flatMap(({ note, op: { index } }) => {
    const isExit =
      note.note === "supervised-exit" || (note.note === "incident" && note.kind === "exited");
    return isExit && note.cause === undefined ? { ...note, index } : [];
  });
  const findings = result.findings.map((finding) => {
    const { first, last } = spanOf(finding, history);
    const earlier = exits.filter(({ index }) => index < last);
    // A node that stays down explains everything after it, and one that restarts only the work in progress.
    const crash =
      earlier.find(({ kind }) => kind === "exited") ?? earlier.find(({ index }) => index > first);
    return crash ? { ...finding, afterCrash: crashGroup(crash) } : finding;
  });
  return { ...result, findings };
}

/** A finding about the final state can have begun at any time, and a task can be lost at any time after its submission. */
function spanOf({ anomaly, ops }: Finding, history: History) {
  const [first = 0] = ops;
  return {
    first: first > finalPhaseIndex(history) ? 0 : first,
    last: anomaly === "lost-task" ? Infinity : (ops.at(-1) ?? Infinity),
  };
}
