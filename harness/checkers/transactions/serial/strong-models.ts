import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { bitOf, PROCESS, REALTIME } from "../graph/graph.ts";

/** A model that holds if there is a total order of all transactions, or of all snapshots and commits. */
export interface StrongModel {
  readonly model: TransactionModel;
  /** The kinds of time edges that the order must respect, as a bit set. */
  readonly time: number;
  /** Whether write skew is allowed: two transactions may each miss the other's write. */
  readonly allowsSkew: boolean;
}

/** Bit sets of time edge kinds. A larger value is a stronger guarantee. */
const NO_TIME = 0;
export const SESSIONS = bitOf(PROCESS);
const REAL_TIME = bitOf(PROCESS) | bitOf(REALTIME);

/** Strongest first. */
export const STRONG_MODELS: readonly StrongModel[] = [
  { model: "strict-serializable", time: REAL_TIME, allowsSkew: false },
  { model: "strong-session-serializable", time: SESSIONS, allowsSkew: false },
  { model: "strong-snapshot-isolation", time: REAL_TIME, allowsSkew: true },
  { model: "serializable", time: NO_TIME, allowsSkew: false },
  { model: "strong-session-snapshot-isolation", time: SESSIONS, allowsSkew: true },
  { model: "snapshot-isolation", time: NO_TIME, allowsSkew: true },
];
