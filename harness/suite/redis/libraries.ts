import { UsageError } from "../../core/errors.ts";

/**
 * Loads the Redis client libraries. Few users need them, so they are not installed with Faultline.
 * @throws UsageError with the install command if they are missing.
 */
export async function redisLibraries() {
  try {
    const [{ Queue, QueueEvents, Worker }, { Redis }] = await Promise.all([
      import("bullmq"),
      import("ioredis"),
    ]);
    return { Queue, QueueEvents, Worker, Redis };
  } catch (cause) {
    if (!isMissing(cause)) throw cause;
    throw new UsageError("Running jobs through Redis requires the packages bullmq and ioredis", {
      hint: "Install them in your project: npm install bullmq ioredis",
      cause,
    });
  }
}

function isMissing(cause: unknown): boolean {
  return cause instanceof Error && "code" in cause && cause.code === "ERR_MODULE_NOT_FOUND";
}
