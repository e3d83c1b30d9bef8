import { HarnessError } from "../../core/errors.ts";
import { assertWritable } from "../../core/files/files.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { keepPatches } from "../../simulator/simulator.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { HuntFlags } from "../hunt-request.ts";
import { type SavedError, saveError, saveRun } from "../save-run.ts";
import { isInThisProcess } from "../subject.ts";
import { commonestFirst, type Tally } from "../tally.ts";
import { nondeterminismHint } from "./determinism.ts";
import { type Find, type HuntResult, hunt } from "./hunt.ts";
import { huntPlans, killableNodes } from "./hunt-plan.ts";
import {
  foundText,
  type HuntFindings,
  huntIntroduction,
  type SavedViolation,
} from "./hunt-report.ts";
import type { ShrinkProgress } from "./shrink/shrink.ts";
import { shrinkRun } from "./shrink/shrink-run.ts";
import type { WorkerPool } from "./worker-pool.ts";

/** The most kinds of UNKNOWN that are saved. */
const MAX_EXAMPLES = 10;
/** The most kinds of errors without a fault that get a story, which costs two more runs. */
const MAX_ERROR_STORIES = 3;
const STACK_OVERFLOW = "Maximum call stack size exceeded";

export interface HuntOutcome extends HuntFindings {
  readonly isInterrupted: boolean;
}

/** Saves a violation that the hunt found. */
export type SaveViolation = (
  find: Find,
  flags: HuntFlags,
  workers: WorkerPool,
  observers: HuntObservers,
) => Promise<SavedViolation>;

/** Callbacks and the interrupt signal of a hunt. */
export interface HuntObservers {
  /** Stops the hunt after the runs in progress. Shrinking ends with the smallest run so far. */
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
  readonly onStart?: (tally: Tally) => void;
  readonly onEnd?: (result: HuntResult) => void;
  readonly onShrinking?: (progress: ShrinkProgress) => void;
}

/** @param bring saves each violation. Without it, nothing is saved. */
export async function searchSeeds(
  flags: HuntFlags,
  workers: WorkerPool,
  observers: HuntObservers,
  bring?: SaveViolation,
): Promise<HuntOutcome> {
  const { interrupt, onEnd, onStart, printStatus } = observers;
  if (bring) assertWritable(flags.run.out);
  const clock = createRealClock();
  const planOf = huntPlans(flags, new Date());
  const { subject } = flags;
  const isHere = isInThisProcess(subject);
  const searchers = flags.remote ?? workers;
  const jobs = searchers.size;
  if (!flags.isFollowUp) printStatus(huntIntroduction({ ...flags, jobs }));
  const removePatches = await keepPatches(isHere ? subject.system : undefined);
  const result = await hunt({
    ...flags,
    planOf,
    clock,
    jobs,
    // A few more seeds of a Node.js service would cost as much as shrinking the first failure.
    ...(traitsOf(subject.system).isOpaque && { extraSeeds: 0, queuesSeeds: Boolean(flags.remote) }),
    // A simpler run is only worth searching for as the starting point of shrinking.
    ...(!flags.shrink && { extraSeeds: 0 }),
    seedTimeoutMs: flags.seedTimeoutMs,
    startWorker: () => searchers.take(),
    onFind: bring && !flags.isFollowUp ? (find) => printStatus(foundText(find, flags)) : undefined,
    interrupt,
    ...(onStart && { onStart }),
  }).finally(removePatches);
  onEnd?.(result);
  const examples = new Map<number, string>();
  const errors = new Map<string, SavedError>();
  if (bring && !flags.isFollowUp && (flags.keepGoing || result.finds.length === 0)) {
    // A run without a hash crashed its simulator process, and would crash this one too.
    for (const { run, seed } of [...result.tally.unknownKinds.values()].slice(0, MAX_EXAMPLES))
      if (run.hash !== null && !interrupt.aborted)
        examples.set(seed, (await saveRun(planOf(seed), flags.run.out, subject)).folder);
    for (const [error, { seed }] of commonestFirst(result.tally.unprovoked).slice(
      0,
      MAX_ERROR_STORIES,
    ))
      if (!interrupt.aborted)
        errors.set(error, await saveError(error, planOf(seed), flags.run.out, subject));
  }
  const catches: SavedViolation[] = [];
  for (const find of bring === undefined ? [] : result.finds) {
    const shrink = flags.shrink && !interrupt.aborted;
    if (!bring) continue;
    try {
      catches.push(await bring(find, { ...flags, shrink }, workers, observers));
    } catch (thrown) {
      printStatus(
        `Found ${find.group}, but could not save the run. To repeat it: ${find.plan.reproduce}`,
      );
      throw thrown;
    }
  }
  return { result, catches, errors, examples, planOf, isInterrupted: interrupt.aborted };
}

/** Reruns a violation in this process with full tracing, saves it, and shrinks it. */
export const saveAndShrink: SaveViolation = async (
  { group, plan, run: { hash } },
  flags,
  workers,
  { interrupt, onShrinking: onProgress, printStatus },
) => {
  const { isFollowUp, shrink, subject } = flags;
  const { out } = flags.run;
  const run = await saveRun(plan, out, subject, !shrink);
  for (const problem of run.problems.slice(0, 1))
    printStatus(`Could not save the whole run: ${problem}`);
  if (run.hash !== hash) {
    throw new HarnessError(
      `Seed ${plan.seed} is not deterministic: its hash was ${hash} in the first run and ${run.hash} in the second`,
      {
        hint: group.includes(STACK_OVERFLOW)
          ? `The depth at which a stack overflows depends on what V8 has optimized, so this crash may not repeat. Look for a deep recursion near that line, or go on with --known-failure "${STACK_OVERFLOW}".`
          : nondeterminismHint(plan),
      },
    );
  }
  // The hash covers the events of the nodes, and not what a client keeps in memory.
  if (run.group === null)
    throw new HarnessError(
      `Seed ${plan.seed} is not deterministic: ${group} did not occur in a second run`,
      {
        hint: "A client, workload or checker probably keeps state from one seed to the next. Move that state out of module-level variables.",
      },
    );
  if (!shrink) return { run, shrunk: null };
  if (!isFollowUp) printStatus(`Shrinking seed ${plan.seed}, which is saved in ${run.folder} ...`);
  const killable = traitsOf(subject.system).isOpaque ? killableNodes(flags) : [];
  const options = { out, subject, killable, interrupt, onProgress, candidates: workers };
  return { run, shrunk: await shrinkRun(run, { ...options, clock: createRealClock() }) };
};
