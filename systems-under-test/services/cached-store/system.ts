import { defineSystem, type PlantedBug, type RoleDefinition, type ServerNode } from "faultline";
import { checkSettings, guaranteeOf, SETTINGS } from "./settings.ts";
import { PriceClient, prices } from "./workload.ts";

const WRITE_BEHIND = { strategy: "write-behind" };

/** A race needs no fault. A hunt sends more requests per second in a short run. */
const RACE = { faults: [], runTimeMs: 1_000 };

const BUGS: readonly PlantedBug[] = [
  {
    name: "stale-set",
    found: { seed: 5, as: "stale-read" },
    summary: "A delete does not revoke the lease, so a slow reader caches the old price.",
    ...RACE,
  },
  {
    name: "delete-before-write",
    found: { seed: 3, as: "stale-read" },
    summary: "A writer deletes the cached price before it writes to the store.",
    ...RACE,
  },
  {
    name: "ignore-failed-delete",
    found: { seed: 1, as: "stale-read" },
    summary: "A write is acknowledged although the cached price could not be deleted.",
    settings: { "ttl-ms": "5000", capacity: "8" },
    faults: ["partition"],
    faultTargets: { partition: ["cache"] },
  },
  {
    name: "unordered-updates",
    found: { seed: 1, as: "stale-read" },
    summary: "Concurrent writers update the cache in a different order than the store.",
    settings: { strategy: "write-through" },
    ...RACE,
  },
  {
    name: "sliding-ttl",
    found: { seed: 1, as: "stale-read" },
    summary: "Each hit renews the TTL, so a popular price never expires.",
    settings: { invalidation: "none" },
    ...RACE,
  },
  {
    name: "evict-dirty",
    found: { seed: 1, as: "lost-write" },
    summary: "Evicting a product discards its writes that were not flushed yet.",
    settings: WRITE_BEHIND,
    ...RACE,
  },
  {
    name: "drop-failed-flush",
    found: { seed: 16, as: "lost-write" },
    summary: "The writes of a failed flush are discarded instead of retried.",
    settings: WRITE_BEHIND,
    faults: ["partition"],
    faultTargets: { partition: ["store"] },
  },
];

function role(program: string, port: number): RoleDefinition<"store" | "cache" | "api"> {
  const urlOf = ([node]: ServerNode["nodes"]): string => `http://${node?.host}:${node?.port}`;
  return {
    command: ["node", program],
    port,
    dataFolder: "/data",
    env: ({ bugs, dataFolder, host, port, roles, settings }) => ({
      HOST: host,
      PORT: `${port}`,
      DATA: dataFolder,
      STORE: urlOf(roles.store),
      CACHE: urlOf(roles.cache),
      SETTINGS: JSON.stringify(settings),
      BUGS: bugs.join(),
    }),
  };
}

export const cachedStore = defineSystem({
  name: "cached-store",
  summary: "A cache in front of a slow database: four strategies, TTL, eviction and leases",
  roles: {
    store: role("store.mjs", 5000),
    cache: { ...role("cache.mjs", 4000), dependsOn: ["store"] },
    api: { ...role("api.mjs", 3000), dependsOn: ["cache"], count: 2, client: PriceClient },
  },
  settings: SETTINGS,
  checkSettings,
  workloads: [prices],
  runDefaults: { concurrency: "8n" },
  tolerates: ["partition", "kill", "terminate", "pause", "packet", "reset", "power-loss"],
  claims(settings) {
    const { maxStaleMs, mayLoseInCrash } = guaranteeOf(settings);
    const reads =
      maxStaleMs === 0 ? "No read is stale." : `A read is stale by at most ${maxStaleMs} ms.`;
    if (mayLoseInCrash)
      return {
        models: [],
        assumptions: `A crash of the cache loses the writes since its last flush, and no others. Apart from that: ${reads}`,
      };
    return {
      models: maxStaleMs === 0 ? ["regular", "no-lost-writes"] : ["no-lost-writes"],
      assumptions: reads,
    };
  },
  configurations: [
    {
      name: "cache-aside",
      workload: "prices",
      rationale:
        "A delete revokes the lease of any reader with the old price (Nishtala et al., 2013).",
    },
    {
      name: "write-through",
      settings: { strategy: "write-through", eviction: "lfu" },
      workload: "prices",
      rationale:
        "A writer that lost its lease to another writer deletes the price instead of updating it.",
    },
    {
      name: "refresh-ahead",
      settings: { strategy: "refresh-ahead", eviction: "fifo" },
      workload: "prices",
      rationale: "An early refresh needs a lease like any other read of the store.",
    },
    {
      name: "write-behind",
      settings: WRITE_BEHIND,
      workload: "prices",
      breaks: ["no-lost-writes"],
      rationale:
        "Writes are acknowledged from memory, so a crash loses those since the last flush.",
    },
    {
      name: "without leases",
      settings: { leases: "off" },
      workload: "prices",
      breaks: ["regular"],
      rationale:
        "A slow reader caches an old price, which stays until it expires (Nishtala et al., 2013).",
    },
  ],
  bugs: BUGS,
});
