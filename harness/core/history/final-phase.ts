import type { History } from "./history.ts";
import { notedLines } from "./notes.ts";

/** The history index at which the final reads start. Infinity if the history marks none. */
export function finalPhaseIndex(history: History): number {
  const start = notedLines(history).find(({ note }) => note.note === "final-phase");
  return start?.op.index ?? Number.POSITIVE_INFINITY;
}

/** The history up to the final reads. They are retried until they succeed, which would distort availability figures. */
export function beforeFinalReads(history: History): History {
  return history.view(withoutFinalPhase);
}

function withoutFinalPhase(history: History): History {
  const end = finalPhaseIndex(history);
  return end === Number.POSITIVE_INFINITY ? history : history.before(end);
}
