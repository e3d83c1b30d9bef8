import { queue as queueChecker } from "../../harness/checkers/collections/queues/queue.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { emit, untilOk } from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import { queue } from "../queue/queue.ts";
import type { Workload } from "../workload.ts";
import { openMessagesClient } from "./client.ts";

export const messages: Workload = {
  ...queue,
  name: "messages",
  summary:
    "enqueues and dequeues on a message broker: no message is lost, and redeliveries are counted",
  requests: ["enqueue", "dequeue"],
  finalGenerator: (options, history) =>
    options.clientMethods?.includes("read_log")
      ? settled(options.keyCount, (key) => untilOk(emit({ f: "read-log", key, value: null })))
      : queue.finalGenerator(options, history),
  openClient: (session, home, { callTimeoutMs }) =>
    openMessagesClient({ session, home, callTimeoutMs }),
  checkers: (claimed) => [queueChecker({ claimed: objectModelsIn(claimed), mayComeAgain: true })],
};
