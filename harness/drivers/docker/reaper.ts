import { spawn } from "node:child_process";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { within } from "../common/within.ts";

/** The line that the controller sends after it has cleaned up by itself. */
export const STOPPED = "stopped\n";

const CLOSE_TIMEOUT_MS = 4_000;

/**
 * A separate process that removes a run's containers, networks and volumes if the controller dies. It waits for a pipe
 * to close, which the kernel does however the controller exits.
 */
export interface Reaper {
  /** Makes the reaper remove anything that is left and exit. Resolves when it has exited, or after a few seconds. */
  close(): Promise<void>;
  /** Kills the reaper without a final check. Call this only if nothing is left and no request is in flight. */
  dismiss(): Promise<void>;
}

/** @throws HarnessError if the reaper program has not been built. */
export function startReaper(runId: string): Reaper {
  const entry = compiledEntry("harness/drivers/docker/reaper-main.js");
  // The reaper inherits the environment, so it finds the same daemon.
  const child = spawn(process.execPath, [entry, runId], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const gone = new Promise<void>((resolve) => {
    child.once("exit", () => resolve());
    child.once("error", () => resolve());
  });
  child.stdin.on("error", () => {});
  return {
    close: async () => {
      child.stdin.end(STOPPED);
      await within(CLOSE_TIMEOUT_MS, gone, () => {});
      // An unresponsive daemon can keep the reaper busy, which must not keep this process alive.
      child.unref();
    },
    dismiss: () => {
      child.kill("SIGKILL");
      return gone;
    },
  };
}
