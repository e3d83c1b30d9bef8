import { createRealClock } from "../../core/time/real-clock.ts";
import type { HuntFlags } from "../../hunt/hunt-request.ts";
import {
  type HuntObservers,
  type HuntOutcome,
  type SaveViolation,
  searchSeeds,
} from "../../hunt/independent-seeds/search-seeds.ts";
import type { WorkerPool } from "../../hunt/independent-seeds/worker-pool.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { huntLine, shrinkLine, startHuntProgress } from "./hunt-progress.ts";

/** Hunts with progress on stderr. Ctrl-C stops after the current runs. Without `bring`, no run is saved. */
export async function huntWithProgress(
  flags: HuntFlags,
  workers: WorkerPool,
  bring?: SaveViolation,
): Promise<HuntOutcome> {
  const progress = startHuntProgress(process.stderr, createRealClock());
  const { signal: interrupt, stop } = listenForInterrupts(
    progress.printStatus,
    "Stopping after the runs in progress. The smallest failing run so far is kept.",
  );
  const observers: HuntObservers = {
    interrupt,
    printStatus: progress.printStatus,
    onStart: (tally) =>
      progress.show((seconds) => huntLine(tally, seconds, workers.activity?.text)),
    onShrinking: (state) => progress.show((seconds) => shrinkLine(state, seconds)),
    onEnd({ elapsedMs, finds, tally }) {
      progress.show(null);
      if (flags.keepGoing || (finds.length === 0 && !flags.isFollowUp))
        progress.printStatus(huntLine(tally, elapsedMs / 1_000));
    },
  };
  try {
    return await searchSeeds(flags, workers, observers, bring);
  } finally {
    progress.stop();
    stop();
  }
}
