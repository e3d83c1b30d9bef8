import { NS_PER_MS } from "../../core/ids.ts";
import { harnessNote } from "../../core/notes.ts";
import type { Plan } from "../../core/plan.ts";
import type { Search } from "./search.ts";
import type { Simulated } from "./simulated.ts";

/** Margins to keep after the violation, so that operations can complete and nodes can restart. */
const SLACKS_MS = [1, 200, 1_000, 3_000];
/** Fractions of the run to try if the time of the violation is unknown. */
const FRACTIONS = [1 / 4, 1 / 2, 3 / 4];

/** Removes everything that happened after the violation. */
export async function truncateAfterViolation(search: Search): Promise<void> {
  const { timeLimitMs } = search.plan;
  const endMs = violatedAtMs(search.run);
  const ends =
    endMs === null
      ? FRACTIONS.map((fraction) => Math.round(fraction * timeLimitMs))
      : SLACKS_MS.map((slackMs) => Math.ceil(endMs + slackMs));
  for (const end of ends) if (await search.try(planUntil(search, end))) return;
}

function planUntil({ plan, schedule }: Search, endMs: number): Partial<Plan> {
  const operations = schedule.operations.filter(({ atMs }) => atMs <= endMs);
  const faults = schedule.faults
    .filter(({ startAtMs }) => startAtMs < endMs)
    .map((fault) => ({ ...fault, stopAtMs: Math.min(fault.stopAtMs, endMs) }));
  const timeLimitMs = Math.min(plan.timeLimitMs, endMs);
  return { timeLimitMs, schedule: { operations, faults } };
}

/** When the violation became visible: at the invariant failure, or the earliest end of a counterexample. */
function violatedAtMs({ history, verdict, fingerprint }: Simulated): number | null {
  const breach = history.nemesisOps.find((op) => harnessNote(op)?.note === "invariant");
  if (breach) return breach.time / NS_PER_MS;
  const checker = fingerprint?.split("/")[0] ?? "";
  const findings = verdict.checkers[checker]?.findings ?? [];
  const lastLines = findings.flatMap(({ ops }) =>
    ops.length > 0 ? [ops.reduce((last, index) => Math.max(last, index))] : [],
  );
  const time = history.ops[Math.min(...lastLines)]?.time;
  return time === undefined ? null : time / NS_PER_MS;
}
