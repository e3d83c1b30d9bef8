import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt sharded-kv --every-configuration` compares. */
export const SHARDED_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "key ranges",
    rationale: "linearizable: one node at a time serves a tablet (Chang et al. 2006, Bigtable)",
  },
  {
    name: "hash ranges",
    settings: { sharding: "hash" },
    rationale: "linearizable: hashing changes where a key is, not how many nodes serve it",
  },
  {
    name: "hash ring",
    settings: { sharding: "ring" },
    rationale: "linearizable: unlike in Dynamo, an arc of the ring has only one owner",
  },
  {
    name: "directory",
    settings: { sharding: "directory" },
    rationale: "linearizable: a stale directory causes only redirects, because the owner decides",
  },
  {
    name: "global index",
    settings: { index: "global" },
    breaks: ["linearizable"],
    rationale: "eventual: a write is acknowledged before it reaches the index on another node",
  },
];
