import { randomUUID } from "node:crypto";
import type { Queue } from "bullmq";
import { HarnessError, messageOf } from "../../core/errors.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import type { RemoteWorkers } from "../../hunt/hunt-request.ts";
import { summaryIn } from "../../hunt/independent-seeds/hunt-worker.ts";
import { CLOSE_MS, connectRedis } from "./job-queue.ts";
import { redisLibraries } from "./libraries.ts";

/** Has one job for each seed of a hunt. Workers of older versions do not read this queue. */
export const SEED_QUEUE = "faultline-seeds";

/** A worker's name tells hunts how many seeds it can run at once. */
export function seedWorkerName(processes: number): string {
  return `processes-${processes}`;
}

export const POLL_MS = 1_000;
const RESPONSE_TIMEOUT_MS = 5_000;
/** A hunt fails after this long without a worker, which leaves time to restart a worker or Redis. */
export const ABSENCE_MS = 60_000;
/** Maximum number of times that a seed is started, if its workers are stopped while simulating it. */
export const MAX_TRIES = 5;

export interface SeedQueueOptions {
  readonly url: string;
  /** The flags without which a worker does not read the queue. */
  readonly workerFlags?: string;
  readonly seedTimeoutMs?: number | undefined;
  readonly clock: Clock;
  readonly printStatus: (message: string) => void;
}

/**
 * Calls `use` with the workers that are connected to Redis, as soon as there is one.
 * @throws as `connectRedis`, and HarnessError if no worker connects within a minute.
 */
export async function withRemoteWorkers<T>(
  options: SeedQueueOptions,
  use: (workers: RemoteWorkers) => Promise<T>,
): Promise<T> {
  const { clock, seedTimeoutMs, url } = options;
  const connection = await connectRedis(url);
  const { Queue, QueueEvents } = await redisLibraries();
  const queue = new Queue(SEED_QUEUE, { connection });
  // Reading from the start of the stream cannot miss a result that arrives before the first read.
  const events = new QueueEvents(SEED_QUEUE, { connection, lastEventId: "0-0" });
  // `awaitWorkers` reports a lost connection.
  queue.on("error", () => {});
  events.on("error", () => {});
  const pending = new Map<string, Pending>();
  events.on("completed", ({ jobId, returnvalue }) => pending.get(jobId)?.resolve(returnvalue));
  events.on("failed", ({ jobId, failedReason }) =>
    pending.get(jobId)?.reject(new Error(failedReason)),
  );
  const closed = new AbortController();
  const hunt = randomUUID();
  let failure: unknown = null;
  const watchWorkers = async (): Promise<void> => {
    while (!closed.signal.aborted) {
      await awaitWorkers(queue, options, closed.signal);
      await sleep(clock, POLL_MS, closed.signal);
    }
  };
  const send = (plan: unknown, jobId = randomUUID()): Promise<unknown> =>
    new Promise((resolve, reject) => {
      if (failure !== null) return reject(failure);
      pending.set(jobId, { resolve, reject });
      const settings = { jobId, attempts: MAX_TRIES, removeOnComplete: true, removeOnFail: true };
      queue.add("seed", { hunt, plan, seedTimeoutMs }, settings).catch(reject);
    }).finally(() => pending.delete(jobId));
  try {
    const size = await awaitWorkers(queue, options, closed.signal);
    watchWorkers().catch((thrown: unknown) => {
      failure = thrown;
      for (const { reject } of pending.values()) reject(thrown);
    });
    return await use({
      size,
      take: () => ({ run: async (plan) => summaryIn(await send(plan)), stop() {} }),
    });
  } finally {
    closed.abort();
    // Closing hangs if Redis is unreachable.
    const closing = Promise.allSettled([queue.close(), events.close()]);
    await withDeadline<unknown>(clock, CLOSE_MS, closing, () => {});
    connection.disconnect();
  }
}

interface Pending {
  readonly resolve: (response: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** Waits until a worker is connected, and returns the number of simulator processes of all workers. */
export async function awaitWorkers(
  queue: Pick<Queue, "getWorkers">,
  { clock, printStatus, workerFlags = "" }: Omit<SeedQueueOptions, "url">,
  closed: AbortSignal,
): Promise<number> {
  const endNs = clock.now() + ABSENCE_MS * NS_PER_MS;
  const hint = `Start Redis, and on each machine run: faultline suite work --redis <url>${workerFlags}`;
  for (let printed = ""; !closed.aborted; await sleep(clock, POLL_MS, closed)) {
    let problem = "No workers are connected";
    try {
      const workers = await withDeadline(clock, RESPONSE_TIMEOUT_MS, queue.getWorkers(), () => {
        throw new Error(`no response within ${RESPONSE_TIMEOUT_MS / 1_000} s`);
      });
      // Some hosted Redis services hide the names of clients.
      const counts = workers.map(({ rawname = "" }) => /processes-(\d+)$/.exec(rawname)?.[1] ?? 1);
      if (counts.length > 0) return counts.reduce<number>((sum, it) => sum + Number(it), 0);
    } catch (thrown) {
      problem = `Cannot reach Redis (${messageOf(thrown)})`;
    }
    if (closed.aborted) break;
    if (clock.now() >= endNs)
      throw new HarnessError(`${problem} after ${ABSENCE_MS / 1_000} s`, { hint: `${hint}.` });
    if (problem !== printed)
      printStatus(`${problem}. Waiting up to ${ABSENCE_MS / 1_000} s. ${hint}`);
    printed = problem;
  }
  return 0;
}
