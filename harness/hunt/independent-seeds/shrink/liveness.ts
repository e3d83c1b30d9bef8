import type { Schedule, ScheduledFault } from "../../../core/faults/schedule.ts";
import { type HarnessNote, harnessNote } from "../../../core/history/notes.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { operationsOf } from "../../replay/schedule-of.ts";
import type { Search } from "./search.ts";
import type { Simulated } from "./simulated.ts";

/**
 * Removes the final liveness phase, whose partition and client operations are not part of the schedule. If the
 * violation disappears without it, replaces the phase with an explicit partition and explicit operations.
 */
export async function dropLiveness(search: Search): Promise<void> {
  if (search.plan.livenessMs === 0) return;
  if (await search.try({ livenessMs: 0 })) return;
  const explicit = search.isOver ? null : asExplicitSchedule(search, await search.rerun());
  if (explicit !== null) await search.try(explicit);
}

/** The liveness phase as an explicit schedule. Null if the run did not reach that phase. */
function asExplicitSchedule(
  { plan, schedule }: Search,
  { history }: Simulated,
): Partial<Plan> | null {
  const line = history.nemesisOps.find((op) => harnessNote(op)?.note === "liveness");
  const note = line && harnessNote(line);
  if (line === undefined || note?.note !== "liveness") return null;
  const atMs = line.time / NS_PER_MS;
  const endMs = Math.ceil((history.ops.at(-1)?.time ?? line.time) / NS_PER_MS);
  const operations = operationsOf(history, plan.concurrency);
  const faults = [...endedBy(schedule, atMs), partitionAround(note, plan, atMs, endMs)];
  return { livenessMs: 0, timeLimitMs: endMs, schedule: { operations, faults } };
}

function endedBy({ faults }: Schedule, endMs: number): readonly ScheduledFault[] {
  return faults
    .filter(({ startAtMs }) => startAtMs < endMs)
    .map((fault) => ({ ...fault, stopAtMs: Math.min(fault.stopAtMs, endMs) }));
}

/** A partition in which the core nodes reach each other and every other node is isolated. */
function partitionAround(
  { core }: Extract<HarnessNote, { note: "liveness" }>,
  { nodes }: Plan,
  startAtMs: number,
  stopAtMs: number,
): ScheduledFault {
  const grudge = Object.fromEntries(
    nodes.map((node) => {
      const reachable = core.includes(node) ? core : [];
      return [node, nodes.filter((other) => other !== node && !reachable.includes(other))];
    }),
  );
  return { fault: "partition", startAtMs, stopAtMs, value: { grudge } };
}
