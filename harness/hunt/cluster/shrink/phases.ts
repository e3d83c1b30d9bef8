import { type Episode, type EpisodeStep, episodesIn } from "../../../core/faults/episodes.ts";
import { isMomentary } from "../../../core/faults/fault-types.ts";
import { faultRecords } from "../../../core/faults/faults.ts";
import type { History } from "../../../core/history/history.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { isLasting } from "../../../core/plans/client-groups.ts";
import type { Audit, Plan } from "../../../core/plans/plan.ts";
import { median } from "../../../core/values/statistics.ts";
import { keepingGroups } from "./schedule.ts";
import type { Span, Timeline } from "./timeline.ts";

type Turn = Span<EpisodeStep> & { readonly episode: Episode; readonly unitMs?: number | null };

/** Each repeat is a chance to hit the bug, and costs much less than the start of a cluster. */
const SHORTEST_PHASE_MS = 8_000;
const WARM_UP_MS = 2_000;
/** An admin operation may only start its work. */
const BEGUN_WORK_MS = 3_000;

/** A hunt's run. Its smaller plans repeat their episodes in one phase, with the groups that were active then or at `atMs`. */
export function timelineOfPhases(plan: Plan, history: History, atMs = Infinity): Timeline<Turn> {
  const { groups = [], phases = [], recoveryMs } = plan;
  const ran = turnsIn(plan, history);
  // The histories of earlier releases do not label their episodes.
  const planned = phases.flatMap((it) =>
    it.episodes.map((episode) => ({ ...it, episode, steps: episode.steps })),
  );
  const all = ran.length > 0 ? ran : planned;
  const planOf = (turns: readonly Turn[], slack: number): Plan => {
    if (slack === Infinity && plan.driver === "sim") return cutOf(plan, turns, all, atMs);
    const used = turns.flatMap(({ steps }) => steps.map((it) => it.fault));
    const faults = plan.faults.filter((it) => used.includes(it));
    const kept = new Map<Episode, Episode>();
    for (const { episode, steps, unitMs } of turns)
      kept.set(episode, { ...(unitMs && { unitMs }), ...episode, steps });
    const keptOf = (some: readonly Episode[]) => some.flatMap((it) => kept.get(it) ?? []);
    const inPlace = phases.map((it) => ({ ...it, episodes: keptOf(it.episodes) }));
    if (slack === Infinity) return { ...plan, faults, phases: inPlace };
    const busyMs = turns.reduce((sum, it) => sum + it.untilMs - it.fromMs, 0);
    const phase = { ...windowOf(plan, busyMs, slack), episodes: [...kept.values()] };
    const timeLimitMs = phase.untilMs + recoveryMs;
    const moments = [Math.min(atMs, plan.timeLimitMs), ...turns.map((it) => it.fromMs)];
    const active = groups
      .filter((it) => moments.some((ms) => it.fromMs <= ms && ms <= it.untilMs))
      .map((it) => ({ ...it, fromMs: 0, untilMs: timeLimitMs }));
    const short = keepingGroups({ ...plan, faults, timeLimitMs, phases: [phase] }, active);
    const needsFirstBurst = slack > 1 || turns.length === 0 || atMs < (ran[0]?.fromMs ?? 0);
    return !plan.volleys || needsFirstBurst
      ? short
      : { ...short, volleys: { gapMs: plan.volleys.gapMs } };
  };
  return { episodes: all, planOf, isExact: plan.driver === "sim" };
}

/** Changes nothing before the first episode that it changes. At its end, begun work can finish, and the audit restarts the nodes. */
function cutOf(plan: Plan, turns: readonly Turn[], all: readonly Turn[], atMs: number): Plan {
  const [{ audit, groups, phases = [] }, last] = [plan, turns.at(-1)];
  if (turns.length === all.length && turns.every((it, at) => it === all[at]) && last) return plan;
  const nextMs = all.find((it) => it.fromMs > (last?.fromMs ?? -1))?.fromMs ?? Infinity;
  const kept = new Set(turns.map((it) => it.episode));
  const cut = phases.map(({ endsRun, ...phase }) => {
    const end = phase.episodes.findLastIndex((it) => kept.has(it));
    const episodes = phase.episodes.slice(0, end + 1).flatMap((it) => {
      const [before, now] = [all, turns].map((some) => some.find(({ episode }) => episode === it));
      return before && !now ? [] : { ...it, steps: now?.steps ?? it.steps };
    });
    if (endsRun && last) return { ...phase, episodes, endsRun };
    return {
      ...phase,
      episodes,
      untilMs: Math.ceil(Math.min(phase.untilMs, nextMs, last ? Infinity : atMs)),
    };
  });
  const recoveryMs = Math.max(
    plan.recoveryMs,
    last?.steps.some((it) => isMomentary(it.fault)) ? BEGUN_WORK_MS : 0,
  );
  const untilMs = cut.at(-1)?.untilMs ?? 0;
  const timeLimitMs = untilMs + recoveryMs;
  const fitted = groups?.map((it) => ({
    ...it,
    untilMs: isLasting(it, plan) ? timeLimitMs : Math.min(it.untilMs, untilMs),
  }));
  const restarting = audit?.followsRestart && { audit: withRestarts(audit) };
  return {
    ...plan,
    ...restarting,
    ...(fitted && { groups: fitted }),
    phases: cut,
    recoveryMs,
    timeLimitMs,
  };
}

function withRestarts({ followsRestart: _, ...audit }: Audit): Audit {
  return audit;
}

/** A simulated plan runs each episode once, and its slack is time in which the system builds up state. */
function windowOf({ driver, recoveryMs, timeLimitMs }: Plan, busyMs: number, slack: number) {
  if (driver === "sim") {
    const fromMs = (slack - 1) * WARM_UP_MS;
    return { fromMs, untilMs: Math.ceil(fromMs + WARM_UP_MS + 2 * busyMs), endsRun: true } as const;
  }
  const wantedMs = Math.ceil(slack * Math.max(SHORTEST_PHASE_MS, 2 * busyMs));
  return { fromMs: 0, untilMs: Math.min(timeLimitMs - recoveryMs, wantedMs) };
}

/** Each turn has the failover time that the run had measured by then, which a shorter run would not know. */
function turnsIn({ phases, timeLimitMs, volleys }: Plan, history: History): readonly Turn[] {
  const records = faultRecords(history).filter((it) => !volleys || it.record.nodes.length > 0);
  return episodesIn(history).flatMap(({ op, planned }, at, all) => {
    const episode = planned && phases?.[planned[0]]?.episodes[planned[1]];
    if (!episode) return [];
    const before = (ns: number) => records.filter((it) => it.op.time <= ns);
    const unitMs = median(before(op.time).flatMap((it) => it.record.failover?.afterMs ?? []));
    const last = before(all[at + 1]?.op.time ?? timeLimitMs * NS_PER_MS).at(-1);
    const untilMs = Math.max(op.time, last?.op.time ?? 0) / NS_PER_MS;
    return { episode, unitMs, steps: episode.steps, fromMs: op.time / NS_PER_MS, untilMs };
  });
}
