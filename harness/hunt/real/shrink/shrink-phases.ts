import type { Phase } from "../../../core/faults/episodes.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { keepingGroups } from "./live-plans.ts";
import type { LiveShrinkOptions, LiveShrunk } from "./shrink-live.ts";
import { type Candidate, type Failure, Trials } from "./trials.ts";

/** The failure rate of the result is measured in this many runs. The search leaves time for some of them. */
const FINAL_RUNS = 6;
const RESERVED_RUNS = 2;

/**
 * Shrinks the plan of a hunt, whose faults come from phases. Only about ten runs fit in a budget, so this guesses, and one
 * failure accepts a guess. The result keeps its phases, because they aim at roles and repeat, unlike recorded faults.
 */
export async function shrinkPhases<F extends Failure>(
  plan: Plan,
  options: LiveShrinkOptions<F>,
): Promise<LiveShrunk<F>> {
  const trials = new Trials(options);
  const original = trials.of(plan);
  const [atMs] = options.momentsMs;
  const guess = (neighbors: number, stretch: number): Candidate<F> => {
    const cut = atMs === undefined ? plan : around(plan, atMs, neighbors, stretch);
    return cut.timeLimitMs < plan.timeLimitMs ? trials.of(cut) : original;
  };
  // In a longer phase the chain repeats more often, and each round is a chance to hit the bug.
  const [near, longer, wider] = [guess(0, 1), guess(0, 2), guess(1, 1)];
  let smallest: Candidate<F> | null = null;
  for (const candidate of [near, longer, wider, longer, original, wider, longer, original]) {
    await trials.run(candidate);
    if (candidate.failures === 0) continue;
    smallest = candidate;
    options.onSmallest?.(smallest);
    break;
  }
  if (smallest === null) return { original, smallest, runs: trials.runs, end: "budget" };
  let isDecided = true;
  for (const remove of removalsFrom(smallest)) {
    const candidate = trials.of(remove(smallest.plan));
    if (candidate.runs > 0) continue;
    await trials.run(candidate, RESERVED_RUNS * trials.costMs(smallest));
    isDecided &&= candidate.runs > 0;
    if (candidate.failures === 0) continue;
    smallest = candidate;
    options.onSmallest?.(smallest);
  }
  const end = trials.isSpent ? "budget" : isDecided ? "complete" : "unknown";
  while (smallest.runs < FINAL_RUNS) if (!(await trials.run(smallest))) break;
  return { original, smallest, runs: trials.runs, end };
}

/** Only the phase of a moment and `neighbors` phases on each side, moved to the start and made `stretch` times as long. */
function around(plan: Plan, atMs: number, neighbors: number, stretch: number): Plan {
  const { phases = [], groups = [], recoveryMs } = plan;
  const at = Math.max(
    0,
    phases.findLastIndex(({ fromMs }) => fromMs <= atMs),
  );
  const kept = phases.slice(Math.max(0, at - neighbors), at + neighbors + 1);
  const [fromMs, untilMs] = [kept[0]?.fromMs ?? 0, kept.at(-1)?.untilMs ?? plan.timeLimitMs];
  const timeLimitMs = Math.ceil(stretch * (untilMs - fromMs) + recoveryMs);
  const movedMs = (ms: number) => Math.min(timeLimitMs, Math.max(0, stretch * (ms - fromMs)));
  const moved = <T extends Pick<Phase, "fromMs" | "untilMs">>(windows: readonly T[]) =>
    windows
      .filter((it) => it.fromMs < untilMs && it.untilMs > fromMs)
      .map((it) => ({ ...it, fromMs: movedMs(it.fromMs), untilMs: movedMs(it.untilMs) }));
  return keepingGroups(withPhases({ ...plan, timeLimitMs }, moved(kept)), moved(groups));
}

/** Each function removes a part that could be unnecessary. The largest parts come first. */
function removalsFrom({ failure, plan: { phases = [], groups = [] } }: Candidate<Failure>) {
  const withoutSteps = (removed: Phase["episodes"]) => (plan: Plan) =>
    withPhases(
      plan,
      (plan.phases ?? []).map((it) => ({
        ...it,
        episodes: it.episodes.filter((step) => !removed.includes(step)),
      })),
    );
  const withoutGroups = (firstKeys: readonly number[]) => (plan: Plan) =>
    keepingGroups(
      plan,
      plan.groups?.filter((it) => !firstKeys.includes(it.firstKey)),
    );
  // A crash names no client, so any group may do.
  const needed = failure?.group ?? groups[0];
  const others = groups.map((it) => it.firstKey).filter((it) => it !== needed?.firstKey);
  const episodes = phases.flatMap((it) => it.episodes);
  return [
    withoutGroups(others),
    withoutSteps(episodes),
    ...phases.map((it) => withoutSteps(it.episodes)),
    ...episodes.toReversed().map((it) => withoutSteps([it])),
    ...others.map((it) => withoutGroups([it])),
  ];
}

function withPhases(plan: Plan, phases: readonly Phase[]): Plan {
  const used = phases.flatMap(({ episodes }) =>
    episodes.flatMap((it) => it.steps.map(({ fault }) => fault)),
  );
  return { ...plan, phases, faults: plan.faults.filter((it) => used.includes(it)) };
}
