import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";

/** 0 VALID, 1 INVALID, 2 UNKNOWN, 130 interrupted (as in shells), 254 usage error, 255 harness error. */
export type ExitCode = 0 | 1 | 2 | 130 | 254 | 255;

/** Highest priority first: a violation takes precedence over errors, an interrupt and UNKNOWN. */
const BY_PRIORITY: readonly ExitCode[] = [1, 255, 254, 130, 2, 0];

/** The exit code for a verdict. */
export function exitCodeOf(verdict: VerdictDocument): ExitCode {
  if (verdict.valid === false) return 1;
  if (verdict.problems.length > 0) return 255;
  return verdict.valid === true ? 0 : 2;
}

/** The combined exit code of several runs. */
export function worstExitCode(codes: readonly ExitCode[]): ExitCode {
  return BY_PRIORITY.find((code) => codes.includes(code)) ?? 0;
}
