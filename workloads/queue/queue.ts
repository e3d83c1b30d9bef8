import { queue as queueChecker } from "../../harness/checkers/collections/queues/queue.ts";
import { objectModelsIn } from "../../harness/core/consistency.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import { clients, emitEach, type OpTemplate } from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import { untilEmpty } from "../final-reads/until-empty.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openQueueClient } from "./client.ts";
import { Creations } from "./creations.ts";

/** See README.md of this folder. */
export const queue: Workload = {
  name: "queue",
  aliases: [],
  summary: "enqueues and dequeues, drained in the end; nothing is lost, comes twice, or overtakes",
  requests: ["read", "cas"],
  generator: ({ seed, keyCount }) => clients(emitEach((n) => queueOp(seed, keyCount, n))),
  finalGenerator: ({ keyCount }) =>
    settled(keyCount, (key) =>
      untilEmpty({ f: "dequeue", key, value: null }, (taken) => taken !== null),
    ),
  // What clients enqueued before is never negative, and an attempt that failed may yet have put its element in.
  demands: (client, { concurrency, keyCount }, attempt) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "enqueue", key, value: -1 - client - concurrency * attempt },
      { f: "dequeue", key, value: null },
    ]),
  openClient: (session, home, options) => {
    const { callTimeoutMs, nodes } = options;
    return openQueueClient({ session, home, nodes, callTimeoutMs }, creationsOf(options));
  },
  checkers: (promised) => [queueChecker({ claimed: objectModelsIn(promised) })],
};

/** By the options of a run, which all its clients have in common. */
const creations = new WeakMap<WorkloadOptions, Creations>();

function creationsOf(options: WorkloadOptions): Creations {
  const known = creations.get(options) ?? new Creations();
  creations.set(options, known);
  return known;
}

/** Half enqueues, each of an element of its own, and half dequeues. */
function queueOp(seed: Seed, keyCount: number, n: number): OpTemplate {
  const draw = random(seed, "queue", n);
  const key = draw.below(keyCount);
  return draw.chance(1, 2) ? { f: "enqueue", key, value: n } : { f: "dequeue", key, value: null };
}
