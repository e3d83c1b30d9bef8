import { choice, integer } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

export const TUNING = {
  "repl-backlog-size": tuning(
    "how far a replica can be behind and still catch up without a snapshot",
    "16kb",
  ),
  "auto-aof-rewrite-min-size": tuning("the smallest append-only file that is rewritten", "16kb"),
};

/** Settings that come from `redis.conf` have the same names and defaults. */
export const SETTINGS = defineServerSettings("redis", {
  appendonly: choice(["yes", "no"], "no", "whether writes are logged to an append-only file"),
  appendfsync: choice(
    ["always", "everysec", "no"],
    "everysec",
    "when the append-only file is synced: before each reply, every second, or by the operating system",
  ),
  "min-replicas-to-write": integer(0, "number of replicas that a primary needs to accept writes", {
    least: 0,
  }),
  wait: integer(0, "replicas that a client waits for after a write (WAIT)", { least: 0 }),
  failover: choice(["yes", "no"], "yes", "whether Sentinels run and promote a new primary"),
  "down-after-milliseconds": {
    ...integer(1_000, "time until a Sentinel counts a silent node as failed"),
    stress: ["500"],
  },
  engine: choice(
    ["auto", "redis", "valkey"],
    "auto",
    "the server that the simulator runs; auto is Redis if it is installed, and otherwise Valkey",
  ),
  ...VERSION_SETTINGS,
  ...TUNING,
});
