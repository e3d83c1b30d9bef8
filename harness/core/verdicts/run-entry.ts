import type { Validity } from "./verdict.ts";
import type { OutcomeCounts } from "./verdict-document.ts";

/** `judged`: has a verdict. `running`: was written to recently. `stopped`: has no verdict and no recent writes. */
export type RunState = "judged" | "running" | "stopped" | "unreadable";

/** The summary of a run for run lists. */
export interface RunEntry {
  /** Relative to the results folder: `raft-kv-register/20261120T021305.000Z-seed42`. */
  readonly path: string;
  readonly state: RunState;
  /** Null if the run has no verdict. */
  readonly valid: Validity | null;
  readonly reason: string;
  readonly system: string;
  readonly workload: string;
  readonly driver: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly durationMs: number | null;
  readonly bugs: readonly string[];
  readonly faults: readonly string[];
  readonly settings: Readonly<Record<string, string>>;
  /** The distinct anomalies found by the checkers that failed. */
  readonly anomalies: readonly string[];
  readonly ops: OutcomeCounts | null;
  readonly faultCounts: { readonly planned: number; readonly verified: number } | null;
  readonly longestOutageMs: number | null;
  readonly reproduce: string;
  readonly hasReport: boolean;
}
