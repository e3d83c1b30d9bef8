import { programSystem } from "../../kit/program-system.ts";
import { SHARDED_BUGS } from "./bugs.ts";
import { SHARDED_CONFIGURATIONS } from "./configurations.ts";
import { createShardedInvariants } from "./invariants.ts";
import { SHARDED_SETTINGS } from "./settings.ts";
import { ShardedNode } from "./sharded-node.ts";

const FINDS = {
  local: "For each key, a find reflects all earlier writes, but it is not a snapshot.",
  global: "A find can be stale, and the index catches up once all nodes are up and connected.",
};

export const shardedKv = programSystem({
  name: "sharded-kv",
  group: "replication",
  summary:
    "range, hash, ring or directory sharding: shards that split and move, hot keys, and a local or global secondary index",
  settings: SHARDED_SETTINGS,
  bugs: SHARDED_BUGS,
  start: (env, setup) => new ShardedNode(env, setup),
  invariants: createShardedInvariants,
  workloads: ["secondary-index", "register"],
  workloadsFor: ({ index }) => ["secondary-index", ...(index === "local" ? ["register"] : [])],
  hasLeaders: false,
  servesWhenWhole: "all",
  configurations: SHARDED_CONFIGURATIONS,
  claimOf: ({ index }) => ({
    models: [index === "local" ? "linearizable" : "convergence"],
    assumptions:
      `Reads and writes of one key are linearizable. ${FINDS[index]} Synced data is never lost. ` +
      "Shards are not replicated, so a shard is unavailable while its node is down.",
  }),
  draws: { "split-after": [4, 10], "move-ms": [100, 200] },
});
