import type { Doubt } from "./verdict.ts";

/** The two meanings of UNKNOWN. */
export type UnknownCause = "system-failed" | "weak-test";

export const UNKNOWN_CAUSE_TEXTS: Readonly<Record<UnknownCause, string>> = {
  "system-failed": "The system failed, but no wrong data was proved.",
  "weak-test": "The test was too weak to decide.",
};

export function unknownCauseOf(doubts: readonly Doubt[]): UnknownCause {
  return doubts.some(({ name }) => name !== undefined) ? "system-failed" : "weak-test";
}
