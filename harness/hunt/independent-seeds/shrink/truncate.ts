import type { Plan } from "../../../core/plans/plan.ts";
import type { Search } from "./search.ts";

/** Margins to keep after the violation, so that operations can complete and nodes can restart. */
const SLACKS_MS = [1, 200, 1_000, 3_000];
/** Fractions of the run to try if the time of the violation is unknown. */
const FRACTIONS = [1 / 4, 1 / 2, 3 / 4];

/** Removes everything that happened after the violation. */
export async function truncateAfterViolation(search: Search): Promise<void> {
  const { timeLimitMs } = search.plan;
  const endMs = search.result.violatedAtMs;
  const ends =
    endMs === null
      ? FRACTIONS.map((fraction) => Math.round(fraction * timeLimitMs))
      : SLACKS_MS.map((slackMs) => Math.ceil(endMs + slackMs));
  await search.tryFirst(ends.map((end) => planUntil(search, end)));
}

function planUntil({ plan, schedule }: Search, endMs: number): Partial<Plan> {
  const operations = schedule.operations.filter(({ atMs }) => atMs <= endMs);
  const faults = schedule.faults
    .filter(({ startAtMs }) => startAtMs < endMs)
    .map((fault) => ({ ...fault, stopAtMs: Math.min(fault.stopAtMs, endMs) }));
  const timeLimitMs = Math.min(plan.timeLimitMs, endMs);
  return { timeLimitMs, schedule: { ...schedule, operations, faults } };
}
