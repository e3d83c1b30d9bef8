import type { Chain } from "../../core/faults/chains.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { LiveShrinkOptions, LiveShrunk } from "./shrink-live.ts";
import { type Candidate, type Failure, Trials } from "./trials.ts";

/** The failure rate of the result is measured in this many runs. The search leaves time for some of them. */
const FINAL_RUNS = 6;
const RESERVED_RUNS = 2;

/**
 * Shrinks the plan of a hunt, whose faults come from chains. Only about ten runs fit in a budget, so this guesses, and one
 * failure accepts a guess. The result keeps its chains, because they aim at roles and repeat, unlike recorded faults.
 */
export async function shrinkPhases<F extends Failure>(
  plan: Plan,
  options: LiveShrinkOptions<F>,
): Promise<LiveShrunk<F>> {
  const trials = new Trials(options);
  const original = trials.of(plan);
  const near = trials.of(around(plan, options.momentsMs[0], 0));
  const wider = trials.of(around(plan, options.momentsMs[0], 1));
  let isDecided = true;
  const firstFailing = async (candidates: readonly Candidate<F>[], reserveMs: number) => {
    for (const candidate of candidates) {
      await trials.run(candidate, reserveMs);
      if (candidate.failures > 0) return candidate;
      if (candidate.runs === 0) isDecided = false;
    }
    return null;
  };
  let smallest: Candidate<F> | null = null;
  let next = await firstFailing([near, near, wider, near, original, wider, near, original], 0);
  const tried = new Set<unknown>();
  while (next !== null) {
    smallest = next;
    options.onSmallest?.(smallest);
    next = null;
    for (const [part, smaller] of removals(smallest.plan)) {
      if (tried.has(part)) continue;
      tried.add(part);
      const candidate = trials.of(smaller);
      if (candidate.runs > 0) continue;
      next = await firstFailing([candidate], RESERVED_RUNS * trials.costMs(smallest));
      if (next !== null) break;
    }
  }
  const end = trials.isSpent ? "budget" : isDecided ? "complete" : "unknown";
  while (smallest && smallest.runs < FINAL_RUNS) if (!(await trials.run(smallest))) break;
  return { original, smallest, runs: trials.runs, end };
}

/** Only the phase of a moment, and `neighbors` phases on each side, moved to the start of the run. */
function around(plan: Plan, atMs: number | undefined, neighbors: number): Plan {
  const { chains = [] } = plan;
  const lastMs = plan.timeLimitMs - plan.recoveryMs;
  const inner = chains.map(({ untilMs }) => untilMs).filter((it) => it < lastMs);
  const ends = [...new Set(inner)].sort((a, b) => a - b);
  if (atMs === undefined) return plan;
  const at = ends.filter((it) => it <= atMs).length;
  const [fromMs, untilMs] = [ends[at - neighbors - 1] ?? 0, ends[at + neighbors] ?? lastMs];
  const moved = <T extends Pick<Chain, "fromMs" | "untilMs">>(windows: readonly T[]) =>
    windows
      .filter((it) => it.fromMs < untilMs && it.untilMs > fromMs)
      .map((it) => ({
        ...it,
        fromMs: Math.max(0, it.fromMs - fromMs),
        untilMs: Math.min(it.untilMs, untilMs) - fromMs,
      }));
  const timeLimitMs = Math.ceil(untilMs - fromMs + plan.recoveryMs);
  return withChains({ ...plan, timeLimitMs }, moved(chains));
}

/** Each part that could be unnecessary, with the plan that lacks it. The largest parts come first. */
function removals(plan: Plan): readonly (readonly [part: unknown, smaller: Plan])[] {
  const { chains = [] } = plan;
  const without = (removed: Chain["steps"]): Plan =>
    withChains(
      plan,
      chains.map((it) => ({ ...it, steps: it.steps.filter((step) => !removed.includes(step)) })),
    );
  const steps = chains.flatMap((it) => it.steps);
  return [
    ["faults", without(steps)],
    ...chains.map((it) => [it.fromMs, without(it.steps)] as const),
    ...steps.toReversed().map((step) => [step, without([step])] as const),
  ];
}

function withChains(plan: Plan, chains: readonly Chain[]): Plan {
  const used = chains.flatMap(({ steps }) => steps.map(({ fault }) => fault));
  return { ...plan, chains, faults: plan.faults.filter((it) => used.includes(it)) };
}
