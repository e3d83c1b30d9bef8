// Sends the runs of a hunt on real nodes to workers. `run-processor.ts` is the workers' side.

import { randomUUID } from "node:crypto";
import { dirname, relative, resolve, sep } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Queue } from "bullmq";
import type { Redis } from "ioredis";
import { HarnessError } from "../../core/errors.ts";
import { makeFolder, writeWhole } from "../../core/files/files.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import {
  type ClusterRunner,
  clusterRunSchema,
  unfinishedRun,
} from "../../hunt/cluster/cluster-run.ts";
import { namedAfter, runPath } from "../../run/folder/run-folder.ts";
import { CLOSE_MS, connectRedis } from "./job-queue.ts";
import { redisLibraries } from "./libraries.ts";
import {
  ABSENCE_MS,
  awaitWorkers,
  MAX_TRIES,
  POLL_MS,
  type SeedQueueOptions,
} from "./seed-queue.ts";

/** Only workers that were started with `--clusters` read this queue. */
export const RUN_QUEUE = "faultline-runs";

/**
 * The hunt renews `lease` while it wants the run, so a hunt that was killed leaves no cluster running. `result` and
 * `files` are not the job's return value, which BullMQ would keep in its stream of events.
 */
export function runKeys(jobId: string) {
  const prefix = `faultline:run:${jobId}`;
  return { lease: `${prefix}:lease`, result: `${prefix}:result`, files: `${prefix}:files` };
}

/** A run that is interrupted may already have failed, so its result is worth a wait. */
const POLLS_AFTER_INTERRUPT = 30;

/**
 * Calls `use` as soon as a worker is connected, with the number of clusters that all workers can run at once.
 * @throws as `connectRedis`, and HarnessError if no worker connects within a minute.
 */
export async function withRemoteClusters<T>(
  given: SeedQueueOptions,
  use: (runner: ClusterRunner, clusters: number) => Promise<T>,
): Promise<T> {
  const options = { ...given, workerFlags: " --clusters 1" };
  const connection = await connectRedis(options.url);
  const { Queue } = await redisLibraries();
  const queue = new Queue(RUN_QUEUE, { connection });
  // `awaitWorkers` reports a lost connection.
  queue.on("error", () => {});
  try {
    const clusters = await awaitWorkers(queue, options, new AbortController().signal);
    return await use(runnerOn(queue, connection, options), clusters);
  } finally {
    await withDeadline<unknown>(
      options.clock,
      CLOSE_MS,
      Promise.allSettled([queue.close()]),
      () => {},
    );
    connection.disconnect();
  }
}

function runnerOn(queue: Queue, redis: Redis, options: SeedQueueOptions): ClusterRunner {
  const { clock } = options;
  const inTime = <T>(request: Promise<T>): Promise<T> =>
    withDeadline(clock, ABSENCE_MS, request, () => {
      throw new HarnessError(`Redis did not respond for ${ABSENCE_MS / 1_000} s`, {
        hint: "Start Redis. The same command then continues the hunt.",
      });
    });
  return async (job, { interrupt }) => {
    const jobId = randomUUID();
    const keys = runKeys(jobId);
    const renew = () => inTime(redis.set(keys.lease, "", "PX", 2 * ABSENCE_MS));
    await renew();
    const settings = {
      jobId,
      attempts: MAX_TRIES,
      removeOnComplete: true,
      removeOnFail: { age: 3_600 },
    };
    await inTime(queue.add("run", job, settings));
    for (let polls = 0; polls < POLLS_AFTER_INTERRUPT; polls += Number(interrupt.aborted)) {
      await sleep(clock, POLL_MS);
      await awaitWorkers(queue, options, interrupt);
      await (interrupt.aborted ? inTime(redis.del(keys.lease)) : renew());
      const state = await inTime(queue.getJobState(jobId));
      // A completed job has been removed.
      if (state === "unknown" || state === "failed") break;
    }
    const result = await inTime(redis.get(keys.result));
    const files = await inTime(redis.hgetallBuffer(keys.files));
    await inTime(redis.del(...Object.values(keys)));
    if (result === null) {
      const failed = await inTime(queue.getJob(jobId));
      return unfinishedRun(
        `No worker completed the run: ${failed?.failedReason ?? "Redis lost it"}`,
      );
    }
    const run = clusterRunSchema.parse(JSON.parse(result));
    const folder = unpack(files, runPath(job.out, namedAfter(job.plan, run.failedWorkload)));
    return { ...run, folder };
  };
}

/** @returns the folder, relative to the working directory, or null if there are no files. */
function unpack(files: Readonly<Record<string, Buffer>>, folder: string): string | null {
  for (const [name, content] of Object.entries(files)) {
    const path = resolve(folder, name);
    if (!path.startsWith(folder + sep))
      throw new HarnessError(`A worker sent the file ${name}, which is outside its run folder`);
    makeFolder(dirname(path));
    writeWhole(path, gunzipSync(content));
  }
  return Object.keys(files).length === 0 ? null : relative(process.cwd(), folder);
}
