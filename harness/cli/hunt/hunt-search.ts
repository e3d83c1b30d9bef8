import { createRealClock } from "../../core/real-clock.ts";
import type { HuntFlags } from "../../hunt/hunt-request.ts";
import { type HuntOutcome, type SaveViolation, searchSeeds } from "../../hunt/search-seeds.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { huntLine, startHuntProgress } from "./hunt-progress.ts";

/** Hunts with progress on stderr. Ctrl-C stops after the current runs. Without `bring`, no run is saved. */
export async function huntWithProgress(
  flags: HuntFlags,
  bring?: SaveViolation,
): Promise<HuntOutcome> {
  const progress = startHuntProgress(process.stderr, createRealClock());
  const { signal: interrupt, stop } = listenForInterrupts(
    progress.say,
    "Stopping after the runs in progress.",
  );
  const observers = {
    interrupt,
    say: progress.say,
    onStart: progress.watch,
    onEnd({ elapsedMs, tally }: HuntOutcome["result"]) {
      progress.stop();
      progress.say(huntLine(tally, elapsedMs / 1_000));
    },
  };
  try {
    return await searchSeeds(flags, observers, bring);
  } finally {
    progress.stop();
    stop();
  }
}
