import type { CheckerResult } from "../../core/verdict.ts";

/** What one checker found in a history from outside. */
export interface CheckedHistory {
  readonly result: CheckerResult;
  readonly operationCount: number;
}
