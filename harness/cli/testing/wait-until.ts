import { setTimeout as sleep } from "node:timers/promises";

/** Polls a condition, and returns whether it became true before the timeout. */
export async function waitUntil(
  holds: () => boolean | Promise<boolean>,
  timeoutMs: number,
): Promise<boolean> {
  const endMs = performance.now() + timeoutMs;
  while (performance.now() < endMs) {
    if (await holds()) return true;
    await sleep(50);
  }
  return holds();
}
