import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt coordination --every-configuration` compares. */
export const COORDINATION_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "local reads",
    breaks: ["linearizable"],
    rationale:
      "changes are totally ordered, but a node serves reads from its local state, which can be stale",
  },
  {
    name: "sync before each read",
    settings: { reads: "sync" },
    workload: "register",
    rationale: "a read that is ordered with the changes sees every earlier change",
  },
  {
    name: "watch",
    workload: "watch",
    rationale: "a watcher sees changes in order, but can miss a value that is quickly overwritten",
  },
  {
    name: "locks of sequential znodes",
    settings: { "session-ms": "300" },
    workload: "smallest-node",
    breaks: ["linearizable"],
    rationale:
      "a client that pauses too long loses its session and its lock, but sequence numbers still increase",
  },
  {
    name: "group",
    workload: "group",
    rationale: "an ephemeral znode is deleted when its client's session ends",
  },
  {
    name: "configuration",
    workload: "configuration",
    rationale:
      "changes are atomic, and a watcher is notified of a change before it reads the new data",
  },
];
