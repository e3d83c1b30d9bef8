import type { PlainAnomaly } from "./anomalies/anomaly.ts";
import type { Cycle } from "./cycles/find-cycles.ts";
import type { Reasons } from "./proof/prove.ts";

/** The anomalies found in a transaction history, with the evidence for them. */
export interface Analysis {
  readonly reasons: Reasons;
  readonly plain: readonly PlainAnomaly[];
  readonly cycles: readonly Cycle[];
  /** One sentence on why the search may have missed anomalies. Null if it skipped nothing. */
  readonly doubt: string | null;
}
