import type { Configuration } from "../../../harness/system/system.ts";
import { LEVELS } from "./levels.ts";

/** Anomalies that list-append does not show, and workloads that each target one anomaly. */
const OTHER_WORKLOADS = [
  ["rw-register", "read-committed", ["read-atomic", "causal-cerone"], "reads can be fractured"],
  ["rw-register", "read-atomic", ["causal-cerone"], "effects are seen without their causes"],
  ["rw-register", "causal", ["snapshot-isolation"], "concurrent writes have no single order"],
  ["dirty-read", "read-uncommitted", ["read-committed"], "reads see aborted writes (G1a)"],
  ["dirty-read", "read-committed", ["read-atomic"], "reads see part of a transaction's writes"],
  ["lost-update", "causal", ["snapshot-isolation"], "concurrent writers of a key both commit"],
  ["long-fork", "causal", ["snapshot-isolation"], "two readers see writes in opposite orders"],
  ["write-skew", "snapshot-isolation", ["serializable"], "writers of different keys both commit"],
  ["monotonic", "read-atomic", ["strong-session-snapshot-isolation"], "sessions see older state"],
] as const;

/** What `faultline hunt reference-store --every-configuration` compares. */
export const REFERENCE_CONFIGURATIONS: readonly Configuration[] = [
  ...LEVELS.map(({ breaks, name, rationale }) => ({
    name,
    settings: { isolation: name },
    workload: "list-append",
    breaks,
    rationale,
  })),
  {
    name: "serializable without sessions",
    settings: { isolation: "serializable", sessions: "false" },
    workload: "list-append",
    breaks: ["strong-session-serializable", "strict-serializable"],
    rationale: "there is a total order, but it need not match real time or session order",
  },
  ...OTHER_WORKLOADS.map(([workload, isolation, breaks, rationale]) => ({
    name: `${isolation}, ${workload}`,
    settings: { isolation },
    workload,
    breaks,
    rationale,
  })),
];
