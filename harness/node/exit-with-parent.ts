import { Worker } from "node:worker_threads";
import { compiledEntry } from "./compiled-entry.ts";

/**
 * Kills this process as soon as its parent exits. The `disconnect` event is not enough, because a checker can block the
 * event loop for a minute, so a worker thread also polls for the parent.
 */
export function exitWithParent(): () => void {
  const end = (): void => {
    process.kill(process.pid, "SIGKILL");
  };
  process.on("disconnect", end);
  const watch = new Worker(compiledEntry("harness/node/starter-watch-main.js"), {
    workerData: process.ppid,
  });
  watch.unref();
  // The parent may have exited before the listener was added.
  if (!process.connected) end();
  return () => {
    process.off("disconnect", end);
    void watch.terminate();
  };
}
