import type { TransactionModel } from "../../../core/verdicts/consistency.ts";

/** Forbids cycles in the dependency graph (Adya 1999; Cerone and Gotsman, JACM 2018). */
export interface CycleRule {
  /**
   * - `dependencies`: cycles without rw edges.
   * - `prefix`: cycles in which every rw edge follows a wr edge.
   * - `snapshot`: cycles without two consecutive rw edges.
   * - `updates`: cycles with at most one read-only transaction.
   * - `all`: all cycles.
   */
  readonly cycles: "dependencies" | "prefix" | "snapshot" | "updates" | "all";
  /** Which ordering edges the graph includes. */
  readonly time?: "process" | "realtime";
}

/** Forbids a read that misses a write of a transaction that is visible to it (Cerone, Bernardi and Gotsman, CONCUR 2015). */
export interface VisibilityRule {
  /** Which operations of the reading transaction make other transactions visible to the read. */
  readonly scope: "all" | "earlier" | "same-key";
  /** `wr`: a read makes the writers of its result visible. `ww`: a write makes the earlier writers of its key visible. */
  readonly edges: readonly ("wr" | "ww")[];
  /** Whether everything that is visible to a visible transaction is visible too. */
  readonly isTransitive: boolean;
  readonly anomaly: string;
}

/** With `allowsPhantoms`, a predicate read may omit a row if any earlier version of it does not match. */
export type Rule = (CycleRule | VisibilityRule) & { readonly allowsPhantoms?: true };

const CONSISTENT_VIEW: Rule = {
  scope: "all",
  edges: ["wr", "ww"],
  isTransitive: true,
  anomaly: "G-single",
};
const MONOTONIC_VIEW: Rule = {
  scope: "earlier",
  edges: ["wr", "ww"],
  isTransitive: true,
  anomaly: "nonmonotonic-read",
};

/**
 * A model holds if some order of the writes satisfies its rule. Null: the model does not constrain reads, so the anomaly search
 * decides it.
 */
export const RULES: Readonly<Record<TransactionModel, Rule | null>> = {
  "strict-serializable": { cycles: "all", time: "realtime" },
  "strong-session-serializable": { cycles: "all", time: "process" },
  serializable: { cycles: "all" },
  "repeatable-read": { cycles: "all", allowsPhantoms: true },
  "update-serializable": { cycles: "updates" },
  "strong-snapshot-isolation": { cycles: "snapshot", time: "realtime" },
  "strong-session-snapshot-isolation": { cycles: "snapshot", time: "process" },
  "snapshot-isolation": { cycles: "snapshot" },
  prefix: { cycles: "prefix" },
  "parallel-snapshot-isolation": CONSISTENT_VIEW,
  "consistent-view": CONSISTENT_VIEW,
  "monotonic-view": MONOTONIC_VIEW,
  // These two add conditions on the database's internal snapshot times, which a history does not record.
  "forward-consistent-view": CONSISTENT_VIEW,
  "monotonic-snapshot-read": MONOTONIC_VIEW,
  "update-atomic": { scope: "all", edges: ["wr", "ww"], isTransitive: false, anomaly: "G-single" },
  "cursor-stability": {
    allowsPhantoms: true,
    scope: "same-key",
    edges: ["ww"],
    isTransitive: false,
    anomaly: "G-single",
  },
  "causal-cerone": {
    scope: "all",
    edges: ["wr"],
    isTransitive: true,
    anomaly: "causality-violation",
  },
  "read-atomic": { scope: "all", edges: ["wr"], isTransitive: false, anomaly: "fractured-read" },
  "monotonic-atomic-view": {
    allowsPhantoms: true,
    scope: "earlier",
    edges: ["wr"],
    isTransitive: false,
    anomaly: "nonmonotonic-read",
  },
  "strong-read-committed": { cycles: "dependencies", time: "realtime" },
  "strong-session-read-committed": { cycles: "dependencies", time: "process" },
  "read-committed": { cycles: "dependencies" },
  "strong-read-uncommitted": null,
  "strong-session-read-uncommitted": null,
  "read-uncommitted": null,
};
