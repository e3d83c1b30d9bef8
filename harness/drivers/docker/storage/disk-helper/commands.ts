import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const execute = promisify(execFile);

/** Runs a command and returns its trimmed stdout. @throws Error with the command line and its stderr. */
export async function run(command: string, ...args: readonly string[]): Promise<string> {
  try {
    const { stdout } = await execute(command, args);
    return stdout.trim();
  } catch (thrown) {
    const { stderr, message } = thrown as Error & { stderr?: string };
    const reason = (stderr ?? "").trim() || message;
    throw new Error(`${[command, ...args].join(" ")}: ${reason}`, { cause: thrown });
  }
}

/** Retries until an attempt succeeds. Throws the last error after `timeoutMs`. */
export async function retryUntil(
  timeoutMs: number,
  attempt: () => Promise<unknown>,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
    try {
      await attempt();
      return;
    } catch (thrown) {
      if (performance.now() >= deadlineMs) throw thrown;
      await sleep(pauseMs);
    }
  }
}

const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 200;
