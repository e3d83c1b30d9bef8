import type { History } from "../history/history.ts";
import type { CheckerResult } from "./verdict.ts";

export interface CheckBudget {
  readonly timeoutMs: number;
  readonly memoryMb: number;
  /**
   * Whether transactions are valid if no anomaly was found, as in Elle, even if a model is still undecided at the timeout.
   * Default: false.
   */
  readonly allowUndecided?: boolean | undefined;
}

/** The meaning of each anomaly, in a sentence or two, by name. */
export type Anomalies = Readonly<Record<string, string>>;

/** Checks a history. If a checker throws or exhausts its budget, its result is `unknown`, with a reason. */
export interface Checker {
  /** The checker's key in verdict.json. */
  readonly name: string;
  /** The anomalies that it can report. Default: only the common ones in `explained.ts`. */
  readonly anomalies?: Anomalies;
  /** Whether it reads only `History.columns` of a valid history. A run can then be longer. Default: false. */
  readonly readsColumns?: boolean;
  check(history: History, budget: CheckBudget): Promise<CheckerResult>;
}
