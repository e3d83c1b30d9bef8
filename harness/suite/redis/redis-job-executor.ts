import type { Queue } from "bullmq";
import type { Redis } from "ioredis";
import { type JobAttempt, type JobRunner, jobFindSchema } from "../../core/suites/job-result.ts";
import { withStoredKeys } from "../../core/suites/stored-keys.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { awaitJobs, type JobQueue, type QueuedJobState } from "./await-jobs.ts";
import { CLOSE_MS, connectRedis, findsKey, jobIdOf, QUEUE, resultKey } from "./job-queue.ts";
import { redisLibraries } from "./libraries.ts";

export interface JobExecutor {
  readonly runJob: JobRunner;
  close(): Promise<void>;
}

/** Maximum number of times that a job is started, if its workers are stopped while running it. */
const MAX_TRIES = 5;
const WORKER_CHECK_MS = 30_000;

/**
 * Queues jobs for workers in Redis and waits for the results, within the budget of the suite run. If an earlier
 * controller queued a job and was then killed, the job is found again by its ID.
 * @throws UsageError or HarnessError, as `connectRedis` does.
 */
export async function redisJobExecutor(
  url: string | undefined,
  budgetMs: number,
  printStatus: (message: string) => void,
): Promise<JobExecutor> {
  const connection = await connectRedis(url);
  const { Queue } = await redisLibraries();
  const queue = new Queue(QUEUE, { connection });
  // Each call reports its own errors.
  queue.on("error", () => {});
  const clock = createRealClock();
  const checkWorkers = () => warnIfNoWorkers(queue, printStatus);
  void checkWorkers();
  const timer = setInterval(() => void checkWorkers(), WORKER_CHECK_MS);
  return {
    runJob: awaitJobs({ queue: jobQueueOn(queue, connection), clock, budgetMs, printStatus }),
    async close() {
      clearInterval(timer);
      await withDeadline(
        clock,
        CLOSE_MS,
        queue.close().catch(() => {}),
        () => {},
      );
      connection.disconnect();
    },
  };
}

function jobQueueOn(queue: Queue, redis: Redis): JobQueue {
  return {
    async add(job) {
      await queue.add("cell", withStoredKeys(job), { jobId: jobIdOf(job), attempts: MAX_TRIES });
    },
    look: (job) => stateOf(job, queue, redis),
    async finds(job) {
      return (await redis.smembers(findsKey(job))).map((it) => jobFindSchema.parse(JSON.parse(it)));
    },
    async remove(job) {
      await queue.remove(jobIdOf(job));
    },
  };
}

async function stateOf(
  attempt: JobAttempt,
  queue: Queue,
  redis: Redis,
): Promise<QueuedJobState | null> {
  const id = jobIdOf(attempt);
  const state = await queue.getJobState(id);
  if (state === "completed" || state === "failed") {
    const job = await queue.getJob(id);
    if (job)
      return state === "completed"
        ? { is: "done", result: job.returnvalue }
        : { is: "failed", reason: job.failedReason };
  } else if (state !== "unknown") return { is: "open" };
  // The job is no longer in the queue, but its result is stored under a separate key.
  const result = await redis.get(resultKey(id));
  return result === null ? null : { is: "done", result: JSON.parse(result) };
}

async function warnIfNoWorkers(
  queue: Queue,
  printStatus: (message: string) => void,
): Promise<void> {
  const count = await queue.getWorkersCount().catch(() => null);
  if (count === 0)
    printStatus("No workers are connected. Start one: faultline suite work --redis <url>");
}
