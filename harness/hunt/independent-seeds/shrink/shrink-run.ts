import { FaultlineError, messageOf } from "../../../core/errors.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import type { Clock } from "../../../core/time/clock.ts";
import { keepPatches } from "../../../simulator/simulator.ts";
import { traitsOf } from "../../../system/node-traits.ts";
import { commandToReplay } from "../../replay/command-to-replay.ts";
import { type SavedRun, saveRun } from "../../save-run.ts";
import { simulate } from "../../simulate.ts";
import { isInThisProcess, type Subject } from "../../subject.ts";
import { withEverydayFault } from "./everyday-fault.ts";
import { type ShrinkBudget, type ShrinkOptions, type Shrunk, shrink } from "./shrink.ts";

/** The smallest run with the same violation, or the reason why shrinking failed. */
export type ShrunkRun =
  | {
      readonly kind: "shrunk";
      readonly shrunk: Shrunk;
      readonly run: SavedRun;
      readonly elapsedMs: number;
    }
  | { readonly kind: "failed"; readonly why: string };

export interface ShrinkRunOptions extends ShrinkOptions {
  /** The results folder. */
  readonly out: string;
  readonly clock: Clock;
  readonly subject: Subject;
  /** The nodes whose crash may replace a less common fault. Default: none. */
  readonly killable?: Plan["nodes"];
}

/** About 30 seconds on one core. */
export const SHRINK_BUDGET = { runs: 10_000, events: 8_000_000 } as const;

/** An event of a Node.js program costs about 50 times as much, so this also takes about 30 seconds. */
export const SERVICE_SHRINK_BUDGET = { runs: 600, events: 200_000 } as const;

/**
 * A run that resists shrinking can use the whole budget to remove single operations. A hunt does better to search for
 * another run. `replay --shrink` has only one run, so it has no such limit.
 */
const HUNT_PATIENCE = { runs: 40, events: 100_000 } as const;

const SERVICE_HUNT = { isFrugal: true, patience: { runs: 24, events: 0 } } as const;

export function shrinkBudget({ system }: Subject): ShrinkBudget {
  return traitsOf(system).isOpaque ? SERVICE_SHRINK_BUDGET : SHRINK_BUDGET;
}

/** Shrinks a failing run and saves the result. Failure is returned, not thrown: the original is still useful. */
export async function shrinkRun(
  { plan, group, history }: SavedRun,
  { out, clock, subject, killable = [], ...options }: ShrinkRunOptions,
): Promise<ShrunkRun> {
  if (group === null) return { kind: "failed", why: "the run has no violation" };
  const startedNs = clock.now();
  const removePatches = await keepPatches(subject.system);
  try {
    const simulateOne = (candidate: Plan) => simulate(candidate, { subject });
    const isService = traitsOf(subject.system).isOpaque;
    const limits = isService ? SERVICE_HUNT : { patience: HUNT_PATIENCE };
    const budget = { ...shrinkBudget(subject), ...limits };
    const given = { ...options, keepsEnd: isService };
    let shrunk = await shrink(plan, group, simulateOne, budget, { ...given, history });
    const search = { ...options, subject, killable };
    const everyday =
      isService && !shrunk.isInterrupted && (await withEverydayFault(shrunk.plan, group, search));
    if (everyday) {
      const again = await shrink(everyday, group, simulateOne, budget, given);
      shrunk = { ...again, runs: shrunk.runs + again.runs };
    }
    const elapsedMs = (clock.now() - startedNs) / NS_PER_MS;
    // A new start time gives the shrunk run its own folder, next to the original.
    const smaller = { ...shrunk.plan, startedAt: new Date().toISOString() };
    // The command line cannot load definitions that are values in a test.
    const reproduce = isInThisProcess(subject) ? plan.reproduce : commandToReplay(smaller, out);
    const run = await saveRun({ ...smaller, reproduce }, out, subject);
    return { kind: "shrunk", shrunk, run, elapsedMs };
  } catch (thrown) {
    if (thrown instanceof FaultlineError) return { kind: "failed", why: messageOf(thrown) };
    throw thrown;
  } finally {
    removePatches();
  }
}
