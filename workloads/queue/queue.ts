import { queue as queueChecker } from "../../harness/checkers/collections/queues/queue.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach, type OpTemplate } from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import { untilEmpty } from "../final-reads/until-empty.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openQueueClient } from "./client.ts";
import { Creations } from "./creations.ts";

export const queue: Workload = {
  name: "queue",
  aliases: [],
  summary: "enqueues and dequeues with a final drain: no element is lost, duplicated or reordered",
  requests: ["read", "cas"],
  keys: "any",
  generator: ({ seed, keyCount }) => clients(emitEach((n) => queueOp(seed, keyCount, n))),
  finalGenerator: ({ keyCount }) =>
    settled(keyCount, (key) =>
      untilEmpty({ f: "dequeue", key, value: null }, (taken) => taken !== null),
    ),
  // Negative values are unused so far. Each attempt needs a new one, because an earlier attempt may have taken effect.
  requiredOperations: (client, { concurrency, keyCount }, attempt) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "enqueue", key, value: -1 - client - concurrency * attempt },
      { f: "dequeue", key, value: null },
    ]),
  openClient: (session, home, options) => {
    const { callTimeoutMs, nodes } = options;
    return openQueueClient({ session, home, nodes, callTimeoutMs }, creationsOf(options));
  },
  checkers: (claimed) => [queueChecker({ claimed: objectModelsIn(claimed) })],
};

/** One instance per run, keyed by an object that all its clients share. */
const creations = new WeakMap<object, Creations>();

function creationsOf(options: WorkloadOptions): Creations {
  const run = options.run ?? options;
  const known = creations.get(run) ?? new Creations();
  creations.set(run, known);
  return known;
}

/** Half enqueues of unique elements, and half dequeues. */
function queueOp(seed: Seed, keyCount: number, n: number): OpTemplate {
  const rng = random(seed, "queue", n);
  const key = rng.below(keyCount);
  return rng.chance(1, 2) ? { f: "enqueue", key, value: n } : { f: "dequeue", key, value: null };
}
