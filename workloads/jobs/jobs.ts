import { jobsChecker } from "../../harness/checkers/jobs/checker.ts";
import { random } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import {
  clients,
  concat,
  emit,
  emitKnowing,
  type Generator,
  type GeneratorEvent,
  inTurn,
  type OpTemplate,
  onThreads,
  type ThreadId,
  untilOk,
} from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openJobsClient } from "./client.ts";

/** One job in this many fails on every delivery, and so belongs in the dead-letter queue. */
const POISON_EVERY = 8;

/** The job that each thread has received and not yet settled. */
type Held = ReadonlyMap<ThreadId, Json>;

export const jobs: Workload = {
  name: "jobs",
  aliases: [],
  summary:
    "workers receive, acknowledge, reject and abandon jobs: no job is lost, and redeliveries are counted",
  requests: ["submit", "receive", "ack", "nack", "list"],
  generator: operations,
  finalGenerator: finalLists,
  requiredOperations: (client, { concurrency, keyCount }, attempt) => [
    { f: "submit", key: "0", value: -1 - client - concurrency * attempt },
    { f: "receive", key: "0", value: null },
    ...Array.from({ length: keyCount }, (_, key) => list(key)),
  ],
  openClient: (session, home, { callTimeoutMs, nodes }) =>
    openJobsClient({ session, home, nodes, callTimeoutMs }),
  checkers: (claimed) => [jobsChecker(claimed)],
};

/** The first round shows that the system has recovered, so all visibility timeouts must end before the second. */
function finalLists({ keyCount }: WorkloadOptions): Generator {
  const step = (key: number): Generator => untilOk(emit(list(key)));
  const rounds = concat(inTurn(keyCount, step), settled(keyCount, step));
  return onThreads((thread) => thread === 0, rounds);
}

function list(key: number): OpTemplate {
  return { f: "list", key: String(key), value: null };
}

/** A worker that moves on without `ack` or `nack` has abandoned its job, as if it had crashed. */
function operations({ keyCount, seed }: WorkloadOptions): Generator {
  const operation = (n: number, thread: ThreadId, held: Held): OpTemplate => {
    const rng = random(seed, "jobs", n);
    const job = held.get(thread);
    if (job !== undefined && rng.chance(15, 16)) {
      const fails = Number(job) % POISON_EVERY === 0 || rng.chance(1, 8);
      return { f: fails ? "nack" : "ack", value: null };
    }
    const key = String(rng.below(keyCount));
    return rng.chance(1, 3) ? { f: "submit", key, value: n } : { f: "receive", key, value: null };
  };
  return clients(emitKnowing<Held>(new Map(), operation, afterEvent));
}

function afterEvent(held: Held, { f, thread, type, value }: GeneratorEvent): Held {
  const delivery = type === "ok" && f === "receive" ? (value as { job: Json } | null) : null;
  if (delivery) return new Map(held).set(thread, delivery.job);
  if (!held.has(thread)) return held;
  return new Map([...held].filter(([other]) => other !== thread));
}
