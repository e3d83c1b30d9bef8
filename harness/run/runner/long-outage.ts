import { faultWindows, isFaultRecord } from "../../core/faults/faults.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { sleep } from "../../core/time/waiting.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Generator } from "../../generator/generator.ts";
import { any, limit, nothing, onLane, timeLimit } from "../../generator/index.ts";
import type { WaitingPhase } from "./require-recovery.ts";

/** Clients work at their usual rate for this long around the injection, and after the heal. */
const BUSY_MS = 1_200;
/** No request is sent this soon before the heal, because its timeout would delay the heal. */
const LAST_REQUEST_MS = 5_000;
/** A program that backs off exponentially resumes as late as the outage was long, up to a limit of its own. */
const LONGEST_REST_MS = 120_000;

/**
 * Injects one fault and holds it, with ever fewer requests, until its time or its budget of events is used up. Then
 * heals it and lets the system rest. Idle virtual time is free, but a program that polls is never idle.
 * @param clients continues the clients' operations.
 */
export async function holdOutage(
  { clock, drive, eventCount, interrupt, journal, nemeses }: WaitingPhase,
  { durationMs, fault, maxEvents }: NonNullable<Plan["longOutage"]>,
  clients: () => Generator,
): Promise<void> {
  const { finalGenerator, generator } = nemeses.find(({ name }) => name === fault) ?? {};
  if (!generator || !finalGenerator) return;
  const whileBusy = (faults: Generator) =>
    drive(any(timeLimit(BUSY_MS, clients()), onLane(fault, faults)));
  if (!(await whileBusy(timeLimit(BUSY_MS, untilInjected(generator))))) return;
  const fromNs = faultWindows(journal.history())[0]?.fromNs;
  const heldMs = (): number => Math.ceil((clock.now() - (fromNs ?? 0)) / NS_PER_MS);
  const lastEvent = eventCount() + maxEvents;
  while (fromNs !== undefined && heldMs() < durationMs && eventCount() < lastEvent) {
    await sleep(clock, Math.min(Math.ceil(heldMs() / 3), durationMs - heldMs()), interrupt);
    const isLate = heldMs() + LAST_REQUEST_MS > durationMs;
    if (!(await drive(limit(isLate ? 0 : 1, clients())))) return;
  }
  const restMs = Math.min(heldMs(), LONGEST_REST_MS);
  if (await whileBusy(finalGenerator)) await sleep(clock, restMs, interrupt);
}

/** An injection is skipped if its target cannot have the fault. The lane then tries another target. */
function untilInjected(lane: Generator): Generator {
  return {
    next(context) {
      const next = lane.next(context);
      return next.kind === "done" ? next : followedBy(next, untilInjected(next.rest));
    },
    update: (context, event) =>
      isFaultRecord(event.value) && event.value.outcome !== "skipped"
        ? nothing
        : untilInjected(lane.update(context, event)),
  };
}
