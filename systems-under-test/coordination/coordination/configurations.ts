import type { ConfigurationSpec } from "../../kit/define-system.ts";

/** What `faultline hunt coordination --every-configuration` compares. */
export const COORDINATION_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "local reads",
    breaks: ["linearizable"],
    theory:
      "changes are totally ordered, but a node serves reads from its local state, which can be stale",
  },
  {
    name: "sync before each read",
    settings: { reads: "sync" },
    workload: "register",
    theory: "a read that is ordered with the changes sees every earlier change",
  },
  {
    name: "watch",
    workload: "watch",
    theory: "a watcher sees changes in order, but can miss a value that is quickly overwritten",
  },
  {
    name: "locks of sequential znodes",
    settings: { "session-ms": "300" },
    workload: "smallest-node",
    breaks: ["linearizable"],
    theory:
      "a client that pauses too long loses its session and its lock, but sequence numbers still increase",
  },
  {
    name: "group",
    workload: "group",
    theory: "an ephemeral znode is deleted when its client's session ends",
  },
  {
    name: "configuration",
    workload: "configuration",
    theory:
      "changes are atomic, and a watcher is notified of a change before it reads the new data",
  },
];
