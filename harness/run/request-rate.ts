import { needsBackOff } from "../client/outcomes.ts";
import type { Overload } from "../core/plans/overload.ts";
import { burstSizeOf, type Plan } from "../core/plans/plan.ts";
import { deriveSeed } from "../core/random.ts";
import type { Generator } from "../generator/generator.ts";
import { clients, restAfter, sleep, stagger } from "../generator/index.ts";

/**
 * How long a client backs off after a rejected request. A node that is down or knows no leader rejects an immediate
 * retry too: without backoff, three quarters of a hunt's operations were rejections.
 */
const BACKOFF_MS = 100;

/** How much closer together operations are inside a burst. Their gaps still vary, so that they overlap in many ways. */
const BURST_SPEED = 64;

/** Spaces the operations of `generator` by the plan's rate, with its bursts, overload and recovery rate. */
export function atRate(plan: Plan, generator: Generator): Generator {
  if (plan.rate === 0) return clients(sleep(plan.timeLimitMs));
  const { overload, rate, recoveryMs, recoveryRate = rate, timeLimitMs } = plan;
  const usual = overload ? speedWith(overload) : speedInBursts(burstSizeOf(plan));
  const speedAt = (timeMs: number, count: number): number =>
    recoveryRate < rate && timeMs >= timeLimitMs - recoveryMs
      ? recoveryRate / rate
      : isAtFullSpeed(plan, timeMs)
        ? Number.POSITIVE_INFINITY
        : usual(timeMs, count);
  const staggered = stagger(deriveSeed(plan.seed, "rate"), 1_000 / plan.rate, generator, speedAt);
  return withBackoff(staggered);
}

export function withBackoff(generator: Generator): Generator {
  return restAfter(needsBackOff, BACKOFF_MS, generator);
}

function isAtFullSpeed({ load }: Plan, timeMs: number): boolean {
  return load?.burstMs !== undefined && Math.floor(timeMs / load.burstMs) % 3 === 1;
}

function speedWith({ durationMs, factor, windowMs }: Overload): (timeMs: number) => number {
  return (timeMs) => (windowMs <= timeMs && timeMs < windowMs + durationMs ? factor : 1);
}

/** The pause after a burst makes up for the short gaps inside it. */
function speedInBursts(size: number): (timeMs: number, count: number) => number {
  const afterBurst = 1 / (size - (size - 1) / BURST_SPEED);
  return (_, count) => ((count + 1) % size === 0 ? afterBurst : BURST_SPEED);
}
