import { assertPackages } from "../../core/optional-packages.ts";

/**
 * Loads the Redis client libraries. Few users need them, so they are not installed with Faultline.
 * @throws UsageError with the install command if they are missing or too old.
 */
export async function redisLibraries() {
  await assertPackages("Running jobs through Redis", ["bullmq", "ioredis"]);
  const { Queue, QueueEvents, Worker } = await import("bullmq");
  // Early releases of ioredis 5 export the class only as the default.
  const { default: Redis } = (await import("ioredis")).default;
  return { Queue, QueueEvents, Worker, Redis };
}
