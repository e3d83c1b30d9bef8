import { createHash } from "node:crypto";
import type { Redis } from "ioredis";
import { z } from "zod";
import { HarnessError, messageOf, UsageError } from "../../core/errors.ts";
import type { JobAttempt } from "../../core/suites/job-result.ts";
import { storedRunNameField, withRunName } from "../../core/suites/stored-keys.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { packageVersion } from "../../node/compiled-entry.ts";
import { redisLibraries } from "./libraries.ts";

export const QUEUE = "faultline-cells";
/** A worker that does not renew its lock within this time is presumed dead, and its job is reassigned. */
export const LOCK_MS = 6_000;
export const STALLED_CHECK_MS = 2_000;
/** Maximum time to wait for Redis at shutdown. */
export const CLOSE_MS = 5_000;
const CONNECT_MS = 10_000;

export const jobAttemptSchema = z
  .object({
    suite: z.string(),
    ...storedRunNameField,
    cell: z.string(),
    args: z.array(z.string()),
    seed: z.number(),
    attempt: z.number(),
    limitMs: z.number(),
    suiteStartedAt: z.string().optional(),
  })
  .transform(withRunName);

/** Derives one ID per attempt, so that adding a job is idempotent and attempts never share a result. */
export function jobIdOf({ args, attempt, cell, runName, suite }: JobAttempt): string {
  const text = JSON.stringify([suite, runName, cell, args, attempt]);
  return createHash("sha256").update(text).digest("hex").slice(0, 24);
}

/** The Redis key that holds the job's authoritative result. */
export function resultKey(jobId: string): string {
  return `faultline:result:${jobId}`;
}

/** The Redis key of the set of violations that workers have reported while they ran the job. */
export function findsKey(job: JobAttempt): string {
  return `faultline:finds:${jobIdOf(job)}:${job.suiteStartedAt}`;
}

/**
 * Connects to Redis and waits until it responds.
 * @throws UsageError if the URL is invalid, or HarnessError if Redis does not respond.
 */
export async function connectRedis(url: string | undefined): Promise<Redis> {
  if (url === undefined || !/^rediss?:\/\//.test(url))
    throw new UsageError(`--redis ${url ?? "is missing"}`, {
      hint: "Pass a URL such as redis://127.0.0.1:6379 or rediss://user:password@host:6380.",
    });
  const { Redis } = await redisLibraries();
  const redis = new Redis(url, { lazyConnect: true, maxRetriesPerRequest: null });
  redis.on("error", () => {});
  try {
    // A server can accept the connection and still hang.
    await withDeadline(createRealClock(), CONNECT_MS, redis.connect(), () => {
      throw new Error(`no response within ${CONNECT_MS / 1_000} s`);
    });
    return redis;
  } catch (cause) {
    redis.disconnect();
    throw new HarnessError(`Cannot reach Redis at ${withoutPassword(url)}: ${messageOf(cause)}`, {
      hint: "Start Redis, for example: redis-server --port 6379 --maxmemory-policy noeviction",
      cause,
    });
  }
}

function withoutPassword(url: string): string {
  return url.replace(/\/\/[^@/]*@/, "//...@");
}

/** A seed may give a different run in another version. */
export function assertSameVersion(version: string): void {
  if (version === packageVersion()) return;
  throw new HarnessError(
    `A worker has Faultline ${packageVersion()}, but the hunt has ${version}`,
    { hint: "Install the same version on all machines." },
  );
}
