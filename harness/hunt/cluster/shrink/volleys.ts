import type { Burst, Episode } from "../../../core/faults/episodes.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { keepingGroups } from "./schedule.ts";

/** Twice that of a hunt. A short run spends most of its CPU time on its start, so more requests are a cheap way to fail more often. */
const PER_VOLLEY = 16;
const LONG_LAG = { operations: 500, divisor: 16 } as const;

/** Gives the load of a simulated plan to the groups that remain, so that it builds up as much state as before. */
export function withFittingVolleys(plan: Plan): Plan {
  const { groups = [], phases = [], recoveryMs, volleys } = plan;
  const [first] = groups;
  if (!volleys || !first) return plan;
  const moved = (burst: Burst): Burst =>
    groups.some((it) => it.firstKey === burst.firstKey)
      ? burst
      : { ...burst, firstKey: first.firstKey };
  const bursts = [volleys.firstBurst, ...phases.flatMap((it) => it.episodes).map((it) => it.burst)];
  const total = groups.reduce((sum, it) => sum + (it.perVolley ?? 0), 0);
  const fitted = groups.flatMap((it) => {
    const share = total > 0 ? (it.perVolley ?? 0) / total : 1 / groups.length;
    if (share > 0) return { ...it, perVolley: share * PER_VOLLEY };
    const isUsed = bursts.some((burst) => burst?.firstKey === it.firstKey);
    return isUsed ? { ...it, untilMs: plan.timeLimitMs - recoveryMs } : [];
  });
  return {
    ...keepingGroups(plan, fitted),
    volleys: { ...volleys, ...(volleys.firstBurst && { firstBurst: moved(volleys.firstBurst) }) },
    phases: phases.map((phase) => ({
      ...phase,
      episodes: phase.episodes.map((it) => (it.burst ? { ...it, burst: moved(it.burst) } : it)),
    })),
  };
}

/** A hunt's long lag is far more than a system with stress values needs. */
export function withShortLags(plan: Plan): Plan {
  const shortened = (episode: Episode): Episode => {
    const { burst, steps } = episode;
    if (!burst?.volleysAfter || burst.operations < LONG_LAG.operations) return episode;
    const part = (count: number): number => Math.ceil(count / LONG_LAG.divisor);
    return {
      ...episode,
      burst: {
        ...burst,
        operations: 2 * part(burst.operations),
        volleysAfter: part(burst.volleysAfter),
      },
      steps: steps.map((it) =>
        typeof it.until === "number" ? { ...it, until: part(it.until) } : it,
      ),
    };
  };
  const phases = plan.phases?.map((it) => ({ ...it, episodes: it.episodes.map(shortened) }));
  return phases ? { ...plan, phases } : plan;
}
