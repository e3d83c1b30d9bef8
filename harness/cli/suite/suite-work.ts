import { join } from "node:path";
import type { Job, Worker as QueueWorker } from "bullmq";
import type { Redis } from "ioredis";
import { type JobFind, type JobResult, jobResultSchema } from "../../core/suites/job-result.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { Pruner } from "../../hunt/cluster/pruning.ts";
import {
  CLOSE_MS,
  connectRedis,
  findsKey,
  jobAttemptSchema,
  LOCK_MS,
  QUEUE,
  resultKey,
  STALLED_CHECK_MS,
} from "../../suite/redis/job-queue.ts";
import { redisLibraries } from "../../suite/redis/libraries.ts";
import { processRun } from "../../suite/redis/run-processor.ts";
import { RUN_QUEUE } from "../../suite/redis/run-queue.ts";
import { SeedProcessor } from "../../suite/redis/seed-processor.ts";
import { SEED_QUEUE, seedWorkerName } from "../../suite/redis/seed-queue.ts";
import { childProcessRunner } from "../../suite/run-job.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { printStatus } from "../output.ts";

export interface WorkFlags {
  readonly redis: string | undefined;
  readonly out: string;
  readonly jobs: number;
  readonly clusters: number;
}

/** Maximum number of times that a job is reassigned after its worker dies. */
const MAX_STALLS = 3;
/** Results are normally fetched immediately. A week leaves time to restart a controller that was killed. */
const KEEP_RESULT_S = 7 * 86_400;

/**
 * Runs the jobs of suites and the seeds of hunts until stopped. Run folders stay on this machine under `out`.
 * Jobs run in child processes, so a busy checker cannot keep this process from renewing its locks.
 */
export async function runSuiteWorker({
  clusters,
  jobs,
  out,
  redis: url,
}: WorkFlags): Promise<ExitCode> {
  const connection = await connectRedis(url);
  const store = await connectRedis(url);
  const { Worker } = await redisLibraries();
  const interrupts = listenForInterrupts(
    printStatus,
    "Stopping. Running jobs return to the queue.",
  );
  const processor = async (job: Job): Promise<JobResult> => {
    const attempt = jobAttemptSchema.parse(job.data);
    printStatus(`started: ${attempt.cell} (attempt ${attempt.attempt})`);
    // If this worker dies, the next one may not have its folders.
    const publish = (finds: readonly JobFind[]): void => {
      const key = findsKey(attempt);
      const members = finds.map((it) => JSON.stringify(it));
      // The next call repeats a write that failed.
      store
        .multi()
        .sadd(key, members)
        .expire(key, KEEP_RESULT_S)
        .exec()
        .catch(() => {});
    };
    const result = await childProcessRunner(
      join(out, attempt.suite),
      CONFIG_FILE,
      publish,
    )(attempt, interrupts.signal);
    if (interrupts.signal.aborted) throw new Error("the worker was stopped");
    printStatus(`${result.outcome}: ${attempt.cell}`);
    return firstOf(store, job.id ?? "", result);
  };
  const settings = {
    connection,
    concurrency: jobs,
    lockDuration: LOCK_MS,
    stalledInterval: STALLED_CHECK_MS,
    maxStalledCount: MAX_STALLS,
  };
  const seeds = new SeedProcessor(createRealClock(), printStatus);
  const workers: QueueWorker[] = [
    new Worker(QUEUE, processor, settings),
    new Worker(SEED_QUEUE, ({ data }) => seeds.run(data), {
      ...settings,
      name: seedWorkerName(jobs),
    }),
  ];
  const pruner = new Pruner(printStatus);
  const here = { store, out, pruner, interrupt: interrupts.signal, printStatus };
  if (clusters > 0)
    workers.push(
      new Worker(RUN_QUEUE, ({ data, id = "" }) => processRun(id, data, here), {
        ...settings,
        concurrency: clusters,
        name: seedWorkerName(clusters),
      }),
    );
  for (const worker of workers)
    worker.on("error", (error) => printStatus(`Redis error: ${error.message}`));
  await Promise.all(workers.map((worker) => worker.waitUntilReady()));
  printStatus(`waiting for jobs, ${jobs} at a time`);
  await new Promise<void>((resolve) => {
    interrupts.signal.addEventListener("abort", () => resolve(), { once: true });
  });
  // If Redis is unreachable, closing hangs. The queue then reclaims the jobs when their locks expire.
  const closed = Promise.allSettled(workers.map((worker) => worker.close()));
  seeds.close();
  await withDeadline<unknown>(createRealClock(), CLOSE_MS, closed, () => {});
  interrupts.stop();
  connection.disconnect();
  store.disconnect();
  return 130;
}

/** A worker that was presumed dead can still finish its job. The first result stored wins. */
async function firstOf(store: Redis, jobId: string, result: JobResult): Promise<JobResult> {
  const key = resultKey(jobId);
  await store.set(key, JSON.stringify(result), "EX", KEEP_RESULT_S, "NX");
  const counted = await store.get(key);
  return counted === null ? result : jobResultSchema.parse(JSON.parse(counted));
}
