import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt event-log --every-configuration` compares. */
export const EVENT_LOG_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "acks=all, idempotent, read-committed",
    rationale: "each acknowledged message is in the log once, and consumers see no aborted message",
  },
  {
    name: "read-uncommitted",
    settings: { isolation: "read-uncommitted" },
    breaks: ["read-committed"],
    rationale: "aborted messages stay in the log, and only read-committed consumers skip them",
  },
  {
    name: "not idempotent",
    settings: { idempotence: "false" },
    workload: "consumer-group",
    breaks: ["sequential"],
    rationale:
      "a producer that misses an acknowledgment retries, and the leader appends a duplicate",
  },
  {
    name: "acks=1",
    settings: { acks: "1" },
    workload: "consumer-group",
    breaks: ["no-lost-writes"],
    rationale: "a failover discards the messages that only the old leader had",
  },
  {
    name: "acks=0",
    settings: { acks: "0" },
    workload: "consumer-group",
    breaks: ["no-lost-writes"],
    rationale: "as with acks=1, and a power loss also discards what the leader has not synced",
  },
];
