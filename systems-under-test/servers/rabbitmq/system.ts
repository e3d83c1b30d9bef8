import { UsageError } from "../../../harness/core/errors.ts";
import { isAtLeast } from "../../../harness/core/values/version-order.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { firstResponse } from "../first-response.ts";
import { RabbitmqClient } from "./client.ts";
import { filesOf } from "./files.ts";
import { SETTINGS } from "./settings.ts";

/** Uses Debian's package. */
export const rabbitmq: DefinedSystem = defineSystem({
  name: "rabbitmq",
  summary: "RabbitMQ: a message broker with quorum (Raft) or mirrored queues",
  count: 3,
  nodeCounts: [1, 3, 4],
  packages: ["rabbitmq-server"],
  program: "/usr/lib/rabbitmq/bin/rabbitmq-server",
  clientPackages: ["amqplib"],
  command: ({ dataFolder }) => ["sh", `${dataFolder}/start`],
  files: filesOf,
  ports: { client: 5672, distribution: 25672, epmd: 4369 },
  dataFolder: "/data",
  diskMegabytes: 256,
  ready: async (endpoint) => {
    const client = new RabbitmqClient(endpoint);
    try {
      await client.dequeue("ready");
      return true;
    } finally {
      client.close();
    }
  },
  readyTimeout: 120,
  // A node that has started responds to the protocol header with a method frame.
  asRole: {
    ready: async (node) => (await firstResponse(node, "AMQP\0\0\x09\x01")).startsWith("\x01"),
  },
  client: RabbitmqClient,
  // Nodes detect a failed peer after one second, and need several more to restart.
  runDefaults: { faultInterval: 10, timeLimit: 45 },
  // Each queue has a leader, and the other nodes need several seconds to detect its failure.
  failoverTime: 10,
  // A node on the minority side of a partition stops itself, and has to restart.
  rejoinTime: 5,
  versionCommand: ["ls", "/usr/lib/rabbitmq/lib"],
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings,
  workloads: ["messages"],
  claims,
  configurations: [
    {
      name: "quorum queues",
      settings: {},
      workload: "messages",
      rationale: "a confirmed message is on a majority of nodes",
    },
    {
      name: "mirrored queues, autoheal",
      settings: { queues: "mirrored", "partition-handling": "autoheal" },
      workload: "messages",
      shows: "lost-write",
      faults: ["partition"],
      timeLimit: 30,
      versions: { before: "4" },
      rationale: "after a partition, one side discards its messages, even confirmed ones",
    },
  ],
});

function checkSettings(given: Settings, version?: string): void {
  if (SETTINGS.read(given).queues === "mirrored" && isAtLeast(version, "4"))
    throw new UsageError(`RabbitMQ ${version} has no mirrored queues: version 4.0 removed them`, {
      hint: "Use --set queues=quorum.",
    });
}

function claims(given: Settings): ClaimDefinition {
  const isSafe = SETTINGS.read(given).queues === "quorum";
  return {
    models: isSafe ? ["no-lost-writes"] : null,
    sources: ["https://rabbitmq.com/docs/3.13/quorum-queues"],
    assumptions: isSafe
      ? "A confirmed message is delivered at least once."
      : "Mirrors follow their queue's leader, and a mirror that lags behind can replace the leader.",
  };
}
