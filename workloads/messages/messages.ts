import { queue as queueChecker } from "../../harness/checkers/collections/queues/queue.ts";
import { objectModelsIn } from "../../harness/core/consistency.ts";
import { queue } from "../queue/queue.ts";
import type { Workload } from "../workload.ts";
import { openMessagesClient } from "./client.ts";

/** See README.md of this folder. */
export const messages: Workload = {
  ...queue,
  name: "messages",
  summary:
    "enqueues and dequeues of a broker, drained in the end; nothing is lost, and what comes twice is counted",
  requests: ["enqueue", "dequeue"],
  openClient: (session, home, { callTimeoutMs }) =>
    openMessagesClient({ session, home, callTimeoutMs }),
  checkers: (promised) => [queueChecker({ claimed: objectModelsIn(promised), mayComeAgain: true })],
};
