import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt paxos-kv --every-configuration` compares. They differ in latency, not in guarantees. */
export const PAXOS_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  { name: "multi-paxos", rationale: "at most one value is chosen per slot (Lamport 2001)" },
  {
    name: "flexible",
    settings: { quorums: "flexible" },
    rationale: "only quorums of different phases need to intersect (Howard et al. 2016)",
  },
  {
    name: "fast",
    settings: { fast: "true" },
    rationale: "any two fast quorums and a classic quorum share a node (Lamport 2006)",
  },
];
