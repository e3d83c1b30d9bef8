import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { ShardedBug } from "./bugs.ts";

export const SHARDED_SETTINGS = defineSettings("sharded-kv", {
  sharding: choice(
    ["range", "hash", "ring", "directory"],
    "range",
    "what a shard is: range (adjacent keys), hash (an equal part of the hashes), ring (the hashes between two random tokens), directory (what a lookup table on n1 says)",
  ),
  index: choice(
    ["local", "global"],
    "local",
    "where the secondary index is: local (with each shard, so a find asks all nodes), global (on one node for each tag, updated in the background)",
  ),
  "split-after": integer(30, "the number of requests after which a shard splits", { least: 2 }),
  "move-ms": integer(500, "the minimum time between two moves from one node"),
  "lag-ms": integer(200, "how often nodes send their changes to the global index", { most: 500 }),
  "find-timeout-ms": integer(300, "how long a find on the local index waits for all shards"),
});

export type ShardedSettings = ValuesOf<typeof SHARDED_SETTINGS>;
export type ShardedSetup = Setup<ShardedSettings, ShardedBug>;
