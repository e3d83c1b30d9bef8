import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "../../core/assert.ts";
import { STOPPED } from "./reaper.ts";

/** A request sent just before the controller died can still complete later, so one empty check is not enough. */
const EMPTY_CHECKS = 8;
const CHECK_INTERVAL_MS = 250;
/** How long to keep retrying, because the daemon may be briefly down when the controller dies. */
const TIMEOUT_MS = 120_000;

const [runId] = process.argv.slice(2);
assert(runId !== undefined && runId !== "", "the reaper needs a run id as its argument");

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
let input = "";
process.stdin.setEncoding("utf8");
process.stdin.on("data", (chunk: string) => {
  input += chunk;
});
process.stdin.once("close", () => void reap(runId, input === STOPPED ? 1 : EMPTY_CHECKS));

/** Removes the run's resources until `emptyChecks` consecutive checks find nothing. */
async function reap(run: string, emptyChecks: number): Promise<void> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  for (let quiet = 0; quiet < emptyChecks && performance.now() < deadlineMs; ) {
    quiet = (await removeOnce(run)) ? quiet + 1 : 0;
    if (quiet < emptyChecks) await sleep(CHECK_INTERVAL_MS);
  }
  process.exit(0);
}

/** Returns true if there was nothing to remove. */
async function removeOnce(run: string): Promise<boolean> {
  try {
    // Most reapers never get here, and loading these would slow the start of their cluster.
    const { connectDaemon } = await import("./daemon.ts");
    const { listRunObjects, removeRunObjects } = await import("./removal.ts");
    const { docker } = await connectDaemon();
    const traces = await listRunObjects(docker, run);
    await Promise.all(traces.map((each) => removeRunObjects(docker, each)));
    return traces.length === 0;
  } catch {
    return false;
  }
}
