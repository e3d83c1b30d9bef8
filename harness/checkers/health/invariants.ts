import { notedLines } from "../../core/history/notes.ts";
import type { Checker } from "../../core/verdicts/checker.ts";

/**
 * Reports the first invariant violation that was observed in the nodes' internal state during the run.
 * A history without one is valid, so the caller must know whether invariants were monitored at all.
 */
export function invariants(): Checker {
  return {
    name: "invariants",
    async check(history) {
      for (const { op, note } of notedLines(history)) {
        if (note.note !== "invariant") continue;
        const { name: anomaly, message } = note;
        return {
          valid: false,
          reason: `${message}.`,
          findings: [{ anomaly, message, ops: [op.index] }],
        };
      }
      return { valid: true };
    },
  };
}
