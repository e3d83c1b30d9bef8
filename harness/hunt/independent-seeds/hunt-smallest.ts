import type { FaultName } from "../../core/faults/faults.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { HuntFlags } from "../hunt-request.ts";
import type { SavedViolation } from "./hunt-report.ts";
import type { HuntOutcome } from "./search-seeds.ts";
import { type WorkerPool, withWorkers } from "./worker-pool.ts";

/** A counterexample of this size is easy to follow and fits on one screen. */
const FEW_FAULTS = 5;
const FEW_OPERATIONS = 50;
const MAX_SEARCHES = 4;

/**
 * Hunts and saves the violations in run folders. If a violation does not shrink well, because it depends on exact
 * timing or on many events, the remaining seeds and time go to finding a smaller one. Returns the smallest violation,
 * with the seed count and time of the first search.
 */
export function huntForSmallest(
  flags: HuntFlags,
  search: (flags: HuntFlags, workers: WorkerPool) => Promise<HuntOutcome>,
): Promise<HuntOutcome> {
  return withWorkers(flags, (workers) => smallestOf(flags, (each) => search(each, workers)));
}

async function smallestOf(
  flags: HuntFlags,
  search: (flags: HuntFlags) => Promise<HuntOutcome>,
): Promise<HuntOutcome> {
  const first = await search(flags);
  // Shrinking a Node.js service takes too long to repeat it.
  const isSlow = traitsOf(flags.subject.system).isOpaque;
  if (flags.keepGoing || !flags.shrink || isSlow) return first;
  let best = first;
  let rest = restOf(flags, first);
  for (let searches = 1; searches < MAX_SEARCHES && rest !== null; searches++) {
    if (best.isInterrupted || best.catches.length === 0 || sizeOf(best) <= 1) break;
    const again = await search(narrowed(rest, best));
    rest = restOf(rest, again);
    const isBetter = again.catches.length > 0 && sizeOf(again) < sizeOf(best);
    best = {
      ...first,
      isInterrupted: again.isInterrupted,
      catches: isBetter ? again.catches : best.catches,
    };
  }
  return best;
}

/** A run this short has room for only a few faults, and each is as likely to expose the bug as in a long run. */
const SHORT_RUN_MS = 2_500;

/** Restricts the search to short runs and to the fault types in the smallest violation so far. */
function narrowed(flags: HuntFlags, { catches }: HuntOutcome): HuntFlags {
  const kinds = new Set(catches.flatMap(faultKindsOf));
  return {
    ...flags,
    isFollowUp: true,
    runTimeMs: Math.min(flags.runTimeMs ?? SHORT_RUN_MS, SHORT_RUN_MS),
    run: kinds.size === 0 ? flags.run : { ...flags.run, faults: [...kinds].join(",") },
  };
}

function faultKindsOf({ run, shrunk }: SavedViolation): readonly FaultName[] {
  return (shrunk?.kind === "shrunk" ? shrunk.run : run).plan.faults;
}

/** The flags for a hunt's remaining seeds and time, or null if either is used up. */
function restOf(flags: HuntFlags, { result: { elapsedMs, tally } }: HuntOutcome): HuntFlags | null {
  const seedCount = flags.seedCount === null ? null : flags.seedCount - tally.seeds;
  const timeLimitMs = flags.timeLimitMs === null ? null : Math.round(flags.timeLimitMs - elapsedMs);
  if ((seedCount ?? 1) <= 0 || (timeLimitMs ?? 1) <= 0) return null;
  return { ...flags, firstSeed: flags.firstSeed + tally.seeds, seedCount, timeLimitMs };
}

/** Relative size of the counterexample: 1 or less is small enough. Infinite if shrinking failed. */
function sizeOf({ catches }: HuntOutcome): number {
  const sizes = catches.map(({ shrunk }) => {
    if (shrunk?.kind !== "shrunk") return Number.POSITIVE_INFINITY;
    const { faults, operations } = shrunk.shrunk;
    return Math.max(faults / FEW_FAULTS, operations / FEW_OPERATIONS);
  });
  return Math.max(0, ...sizes);
}
