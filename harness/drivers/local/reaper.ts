import { spawn } from "node:child_process";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { WITHOUT_CERTIFICATES } from "../../node/without-certificates.ts";

/** Marks the environment of every node of a run, and of all their child processes. */
export const RUN_VARIABLE = "FAULTLINE_RUN";

/**
 * A separate process that kills all nodes if the controller dies. It waits for a pipe to close, which the kernel does
 * however the controller exits.
 */
export interface Reaper {
  watch(groupId: number): void;
  forget(groupId: number): void;
  /** Makes the reaper kill any remaining processes of the run and exit. Resolves when it has exited. */
  close(): Promise<void>;
}

/** @throws HarnessError if the reaper program has not been built. */
export function startReaper(runId: string): Reaper {
  const entry = compiledEntry("harness/drivers/local/reaper-main.js");
  const env: NodeJS.ProcessEnv = { ...process.env, ...WITHOUT_CERTIFICATES };
  // With the marker in its environment, the reaper would be mistaken for a node.
  delete env[RUN_VARIABLE];
  const child = spawn(process.execPath, [entry, runId], {
    detached: true,
    env,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const gone = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  child.stdin.on("error", () => {});
  return {
    watch: (groupId) => child.stdin.write(`+${groupId}\n`),
    forget: (groupId) => child.stdin.write(`-${groupId}\n`),
    close: () => {
      child.stdin.end();
      return gone;
    },
  };
}
