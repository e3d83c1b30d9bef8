import type Dockerode from "dockerode";
import { processStartTicks } from "../common/process-state.ts";
import { startReaper } from "./reaper.ts";
import { listRunObjects } from "./removal.ts";

let trials = 0;

/** Runs `work` with a temporary run id. `work` removes what it creates, and a reaper covers a controller crash. */
export async function inTrialRun<T>(
  { docker }: { readonly docker: Dockerode },
  work: (runId: string) => Promise<T>,
): Promise<T> {
  const runId = `probe-${process.pid}-${processStartTicks(process.pid) ?? 0}-${++trials}`;
  const reaper = startReaper(runId);
  try {
    const result = await work(runId);
    // The reaper's own check would load the Docker client, which takes more CPU time than most trials.
    const left = await listRunObjects(docker, runId).catch(() => null);
    if (left?.length === 0) await reaper.dismiss();
    return result;
  } finally {
    // A reaper that is still there checks once more, but there is no need to wait for it.
    void reaper.close();
  }
}
