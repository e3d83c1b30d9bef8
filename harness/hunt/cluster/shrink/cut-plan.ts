// Turns the parts that shrinking has kept into a plan.

import type { EpisodeStep } from "../../../core/faults/episodes.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { keepingGroups } from "./schedule.ts";
import type { Span, Timeline } from "./timeline.ts";
import { withFittingVolleys, withShortLags } from "./volleys.ts";

/** The parts of the failed run that a plan keeps. */
export interface Cut extends Partial<Pick<Plan, "concurrency" | "keyCount">> {
  readonly timeline: Timeline;
  readonly episodes: readonly Span[];
  readonly slack: number;
  /** The first keys of its groups. Default: all. */
  readonly groups?: readonly number[];
  /** Whether no node crashes in its first start. */
  readonly startsCalmly?: boolean;
  /** Whether kills take the place of power losses. */
  readonly keepsPower?: boolean;
  readonly hasShortLags?: boolean;
  /** Whether no shorter cut fails. */
  readonly isFirst?: boolean;
}

export function whole(timeline: Timeline): Cut {
  return { timeline, episodes: timeline.episodes, slack: Infinity };
}

export function planOf(cut: Cut): Plan {
  const {
    episodes,
    groups,
    hasShortLags,
    isFirst: _,
    keepsPower,
    slack,
    startsCalmly,
    timeline,
    ...load
  } = cut;
  const { firstStartCrashes, ...timed } = timeline.planOf(episodes, slack);
  const start = firstStartCrashes && !startsCalmly && { firstStartCrashes };
  const plan = { ...(keepsPower ? withKills(timed) : timed), ...start, ...load };
  const kept = keepingGroups(
    hasShortLags ? withShortLags(plan) : plan,
    // A lag needs its filler writes. Such a group goes with its last burst.
    groups && plan.groups?.filter((it) => groups.includes(it.firstKey) || it.fillers),
  );
  return slack === Infinity && !groups ? kept : withFittingVolleys(kept);
}

function withKills(plan: Plan): Plan {
  const killing = ({ options, ...step }: EpisodeStep): EpisodeStep => {
    if (step.fault === "power-loss") return { ...step, fault: "kill" };
    const by = step.fault === "crash-point" && { by: "kill" };
    return { ...step, ...((options || by) && { options: { ...options, ...by } }) };
  };
  const losesPower = ({ fault }: EpisodeStep) => fault === "power-loss" || fault === "crash-point";
  const phases = plan.phases?.map((phase) => ({
    ...phase,
    episodes: phase.episodes.map((it) => ({
      ...it,
      steps: it.steps.map((step) => (losesPower(step) ? killing(step) : step)),
    })),
  }));
  const faults = [...new Set(plan.faults.map((it) => (it === "power-loss" ? "kill" : it)))];
  return phases && !plan.schedule ? { ...plan, faults, phases } : plan;
}

export function withSteps(episodes: readonly Span[], kept: readonly unknown[]): readonly Span[] {
  return episodes
    .map((it) => ({ ...it, steps: it.steps.filter((step) => kept.includes(step)) }))
    .filter((it) => it.steps.length > 0);
}
