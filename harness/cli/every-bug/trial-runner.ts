import { rmSync } from "node:fs";
import { join } from "node:path";
import type { JobResult } from "../../core/suites/job-result.ts";
import { counterexampleEndMs } from "../../hunt/detection/counterexample-end.ts";
import type { TrialTask } from "../../hunt/detection/trial-queue.ts";
import type { Trial } from "../../hunt/detection/trials.ts";
import { startHuntWorker } from "../../hunt/independent-seeds/hunt-worker.ts";
import { childProcessRunner } from "../../suite/run-job.ts";

export type TrialResult = Pick<Trial, "outcome" | "reason" | "fingerprint" | "foundAfterMs">;

/** Executes one run at a time. */
export interface TrialRunner {
  run(task: TrialTask, abort: AbortSignal): Promise<TrialResult>;
  stop(): void;
}

/** Time allowed on top of the time limit, for startup, checking and writing the results. */
const MAX_OVERHEAD_MS = 120_000;

/** Executes each live run in a separate process. Deletes the folders of valid runs. */
export function liveTrials(root: string, configFile: string, series: string): TrialRunner {
  const runJob = childProcessRunner(root, configFile);
  const runName = series.replace(/[-:]/g, "");
  return {
    async run({ args, bug, conditions: { timeLimitMs }, seed }, abort) {
      const limitMs = timeLimitMs + MAX_OVERHEAD_MS;
      const job = { suite: "detection", runName, cell: bug, args, seed, attempt: 1, limitMs };
      const result = await runJob(job, abort);
      const trial = resultOf(result, root);
      if (trial.outcome === "missed" && result.folder)
        rmSync(join(root, result.folder), { recursive: true, force: true });
      return trial;
    },
    stop() {},
  };
}

function resultOf({ folder, outcome, reason, violation }: JobResult, root: string): TrialResult {
  return {
    outcome: outcome === "violation" ? "found" : outcome === "passed" ? "missed" : "unknown",
    reason,
    fingerprint: violation && `${violation.checker}/${violation.anomaly}`,
    foundAfterMs: violation && folder ? counterexampleEndMs(join(root, folder)) : null,
  };
}

/** Executes runs in the simulator. Ignores invariants on node state, because a live run sees only clients. */
export function simulatedTrials(): TrialRunner {
  const worker = startHuntWorker();
  return {
    async run({ plan }) {
      const { fingerprint, reason, valid } = await worker.run({ ...plan, ignoresInvariants: true });
      const outcome = valid === false ? "found" : valid === true ? "missed" : "unknown";
      return { outcome, reason, fingerprint, foundAfterMs: null };
    },
    stop: () => worker.stop(),
  };
}
