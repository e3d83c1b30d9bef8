import { messageOf } from "../../harness/core/errors.ts";
import { NS_PER_MS } from "../../harness/core/ids.ts";
import { createRealClock } from "../../harness/core/time/real-clock.ts";
import { sleep } from "../../harness/core/time/waiting.ts";

const EVERY_MS = 100;
const TIMEOUT_MS = 50_000;

/**
 * Calls `attempt` until it returns something other than false. Use it for the steps of a `setup` hook.
 * @param goal what the caller waits for, such as "the cluster to form".
 * @throws Error with the last failure, after 50 seconds or when the signal aborts.
 */
export async function pollUntil(
  goal: string,
  signal: AbortSignal,
  attempt: () => Promise<unknown>,
): Promise<void> {
  const clock = createRealClock();
  const deadline = clock.now() + TIMEOUT_MS * NS_PER_MS;
  let failure = "";
  while (!signal.aborted && clock.now() < deadline) {
    try {
      if ((await attempt()) !== false) return;
    } catch (thrown) {
      failure = `: ${messageOf(thrown)}`;
    }
    await sleep(clock, EVERY_MS, signal);
  }
  throw new Error(`gave up waiting for ${goal}${failure}`);
}
