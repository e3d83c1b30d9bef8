import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt multi-leader --every-configuration` compares. */
export const MULTI_LEADER_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "causal delivery",
    breaks: ["linearizable", "sequential"],
    rationale: "causal+: a write is applied only after its causes (Lloyd et al. 2011, COPS)",
  },
  {
    name: "session tokens, all-to-all",
    settings: { delivery: "session", "lag-ms": "300" },
    breaks: ["causal-convergence"],
    rationale: "a write and its cause take different links, so the write can arrive first",
  },
  ...(["ring", "star"] as const).map((topology) => ({
    name: `session tokens, ${topology}`,
    settings: { delivery: "session", topology },
    breaks: ["linearizable"] as const,
    rationale: "causal+: a write follows its causes over the same ordered links",
  })),
  {
    name: "immediate delivery",
    settings: { delivery: "immediate" },
    breaks: ["read-your-writes", "monotonic-reads", "causal"],
    rationale: "eventual: a client that switches nodes can see older values (Terry et al. 1994)",
  },
  {
    name: "merge, ring",
    settings: { conflict: "merge", topology: "ring", delivery: "immediate" },
    workload: "set",
    rationale: "no write is lost: set union is commutative and idempotent (Shapiro et al. 2011)",
  },
  {
    name: "resolved by the application, star",
    settings: { conflict: "application", topology: "star", delivery: "immediate" },
    workload: "siblings",
    rationale:
      "a write is replaced only by a write that has seen it (DeCandia et al. 2007, Dynamo)",
  },
];
