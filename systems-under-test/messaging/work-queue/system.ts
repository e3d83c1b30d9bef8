import { programSystem } from "../../kit/program-system.ts";
import { WORK_QUEUE_BUGS } from "./bugs.ts";
import { WORK_QUEUE_CONFIGURATIONS } from "./configurations.ts";
import { createWorkQueueInvariants } from "./invariants.ts";
import { WORK_QUEUE_SETTINGS } from "./settings.ts";
import { WorkQueueNode } from "./work-queue-node.ts";

export const workQueue = programSystem({
  name: "work-queue",
  group: "messaging",
  summary:
    "a job queue like SQS and RabbitMQ: visibility timeouts, redelivery, a dead-letter queue and FIFO order",
  settings: WORK_QUEUE_SETTINGS,
  bugs: WORK_QUEUE_BUGS,
  start: (env, setup) => new WorkQueueNode(env, setup),
  invariants: createWorkQueueInvariants,
  workloads: ["jobs"],
  configurations: WORK_QUEUE_CONFIGURATIONS,
  claimOf: ({ ack, order }) =>
    ack === "auto"
      ? {
          models: [],
          assumptions: "Delivery is at most once: a job is lost if its worker does not finish it.",
        }
      : {
          models: order === "fifo" ? ["sequential", "no-lost-writes"] : ["no-lost-writes"],
          assumptions:
            "Synced data is never lost. Delivery is at least once: a job is delivered again until a worker acknowledges it or it is dead-lettered.",
        },
  draws: { "visibility-timeout-ms": [50, 1_000], "max-deliveries": [1, 2, 5] },
});
