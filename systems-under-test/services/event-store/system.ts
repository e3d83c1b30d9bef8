import { type DefinedSystem, defineSystem, type RoleDefinition } from "faultline";
import { BUGS } from "./bugs.ts";
import { type Role, WalletClient } from "./client.ts";
import { wallets } from "./workload.ts";

export const eventStore: DefinedSystem = defineSystem({
  name: "event-store",
  summary:
    "event sourcing and CQRS: streams with expected versions, snapshots and a lagging projection",
  roles: {
    store: { ...roleOf("store"), dataFolder: "/data" },
    api: { ...roleOf("api"), count: 2, client: WalletClient },
    projection: { ...roleOf("projection"), dataFolder: "/data" },
  },
  settings: {
    queries: {
      default: "lagging",
      values: ["lagging", "wait"],
      summary: "lagging: the projection responds at once; wait: it first catches up with the store",
    },
    "lag-ms": {
      default: 50,
      range: [0, 1_000],
      summary: "the projection's pause after each batch of events",
    },
    "snapshot-every": {
      default: 4,
      range: [0, 1_000_000],
      summary: "events between two snapshots of a stream; 0 for none",
    },
    "old-writers": {
      default: 1,
      range: [0, 2],
      summary: "how many API nodes write events in the old schema",
    },
    "commit-ms": {
      default: 2,
      range: [0, 200],
      summary: "how long a transaction waits for its group commit",
    },
  },
  workloads: [wallets],
  claims: ({ queries }) => ({
    models:
      queries === "wait" ? ["linearizable"] : ["monotonic-reads", "no-lost-writes", "convergence"],
    assumptions: "every state equals a replay of the log, if the store recovers with its disk",
  }),
  callTimeout: 2,
  runDefaults: { rate: 100, faultInterval: 1 },
  bugs: BUGS,
  configurations: [
    {
      name: "lagging",
      workload: wallets.name,
      breaks: ["linearizable"],
      rationale:
        "The projection applies a prefix of the log, so a view can be behind but never wrong.",
    },
    {
      name: "wait",
      settings: { queries: "wait" },
      workload: wallets.name,
      rationale: "A query waits for the position that the store had when the query arrived.",
    },
  ],
});

function roleOf(role: Role): RoleDefinition<Role> {
  return {
    command: ["node", `${role}.mjs`],
    port: 3_000,
    env: ({
      bugs,
      dataFolder,
      host,
      name,
      nodes,
      port,
      roles: {
        store: [store],
      },
      settings,
    }) => ({
      HOST: host,
      PORT: String(port),
      DATA: dataFolder,
      STORE: `http://${store.host}:${store.port}`,
      SCHEMA:
        nodes.findIndex((it) => it.name === name) < Number(settings["old-writers"]) ? "1" : "2",
      QUERIES: String(settings.queries),
      LAG_MS: String(settings["lag-ms"]),
      SNAPSHOT_EVERY: String(settings["snapshot-every"]),
      COMMIT_MS: String(settings["commit-ms"]),
      BUGS: bugs.join(),
    }),
  };
}
