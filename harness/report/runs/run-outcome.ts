import type { RunEntry } from "../../core/verdicts/run-entry.ts";

/** A run's status in one word, used by filters, badges and the trend view. */
export type RunOutcome = "invalid" | "unknown" | "valid" | "running" | "stopped";
export const RUN_OUTCOMES: readonly RunOutcome[] = [
  "invalid",
  "unknown",
  "valid",
  "running",
  "stopped",
];

/** A symbol for each status, so that statuses differ by more than color. */
export const OUTCOME_SIGNS: Readonly<Record<RunOutcome, string>> = {
  invalid: "✗",
  unknown: "?",
  valid: "✓",
  running: "▸",
  stopped: "■",
};

export function outcomeOfRun({ state, valid }: Pick<RunEntry, "state" | "valid">): RunOutcome {
  if (state === "running" || state === "stopped") return state;
  if (state === "unreadable" || valid === "unknown" || valid === null) return "unknown";
  return valid ? "valid" : "invalid";
}
