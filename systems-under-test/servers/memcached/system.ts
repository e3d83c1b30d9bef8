import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { firstResponse } from "../first-response.ts";
import { listenAddressOf } from "../listen-address.ts";
import { tunedOptions } from "../server-settings.ts";
import { MemcachedClient } from "./client.ts";
import { SETTINGS, TUNING } from "./settings.ts";

const MEMORY_OPTIONS = {
  // A `set` that finds no memory removes the old value, and moving a slab can evict items. Memory is allocated on demand.
  no: ["--disable-evictions", "--memory-limit=2048", "--extended=slab_automove=0"],
  yes: ["--memory-limit=2"],
} as const;

/** Uses Debian's package: independent nodes that keep their items only in memory. */
export const memcached: DefinedSystem = defineSystem({
  name: "memcached",
  summary: "Memcached: an in-memory cache, without replication or durability",
  count: 1,
  packages: ["memcached"],
  program: "memcached",
  command: ({ host, port, settings }) => [
    ...["memcached", `--listen=${listenAddressOf(host)}`, `--port=${port}`],
    // Memcached refuses to start as root without this option, and ignores it for other users.
    "--user=root",
    ...MEMORY_OPTIONS[SETTINGS.read(settings).evictions],
    ...tunedOptions(TUNING, settings).map((option) => `--${option}`),
  ],
  ports: { client: 11211 },
  ready: async (endpoint) => (await versionOf(endpoint)).startsWith("VERSION "),
  client: MemcachedClient,
  runDefaults: { concurrency: "8n" },
  versionCommand: ["memcached", "--version"],
  runningVersion: versionOf,
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: ["register", "set", "sessions", "queue", "ranges"],
  claims,
  // The faults that restart no node. Nodes exchange no messages, so network faults between them would test nothing.
  tolerates: ["pause", "freeze", "cpu", "clock", "lost-response", "late-request"],
  configurations: [
    {
      name: "no restarts",
      settings: {},
      workload: "register",
      rationale: "linearizable: one node has each key, and each command is atomic",
    },
    {
      name: "restarts",
      settings: {},
      workload: "set",
      faults: ["kill"],
      shows: "lost-write",
      rationale: "a node restarts empty",
    },
  ],
});

function versionOf(endpoint: ServerEndpoint): Promise<string> {
  return firstResponse(endpoint, "version\r\n", (received) => received.endsWith("\n"));
}

function claims(given: Settings): ClaimDefinition {
  const evicts = SETTINGS.read(given).evictions === "yes";
  return {
    models: evicts ? null : ["linearizable"],
    sources: [
      "https://docs.memcached.org/userguide/faq/",
      "https://github.com/memcached/memcached/blob/master/doc/protocol.txt",
    ],
    assumptions: evicts
      ? "A node may evict any item to make room for another."
      : "One node has each key, and each command is atomic. Evictions are off, and no node restarts: a restart loses all items.",
  };
}
