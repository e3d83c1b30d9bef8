import type { ScheduledFault } from "../../../core/faults/schedule.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { shows } from "../../fingerprint.ts";
import { type ScheduledPlan, SETTLE_MS, timesOf, withMovedFault } from "../../regression/nearby.ts";
import { withoutFinalOperations } from "../../regression/write-test.ts";
import { scheduleOf } from "../../replay/schedule-of.ts";
import { simulate } from "../../simulate.ts";
import type { Subject } from "../../subject.ts";
import { LONG_OUTAGE_MS, lengthOf } from "../outages.ts";
import { simulateCandidate } from "./candidate.ts";

/** No reader dismisses a failure that needs only these, unless they last long. */
const EVERYDAY: readonly string[] = ["kill", "terminate", "reset", "partition"];
const DOWN_MS = 100;
/** The search ends at either limit, which is a few seconds. */
const BUDGET = { runs: 30, events: 50_000 };

interface EverydayOptions {
  readonly subject: Subject;
  /** The nodes that the hunt may kill. */
  readonly killable: readonly NodeId[];
  readonly interrupt?: AbortSignal | undefined;
}

/**
 * Replaces the unusual faults of a shrunk plan, such as a clock that jumps 25 minutes, with one brief kill.
 * @returns null if the plan has none, or if no kill shows the same failure.
 */
export async function withEverydayFault(
  plan: Plan,
  group: string,
  options: EverydayOptions,
): Promise<Plan | null> {
  const { schedule } = plan;
  const unusual = schedule?.faults.find(
    (it) => !EVERYDAY.includes(it.fault) || lengthOf(it) > LONG_OUTAGE_MS,
  );
  if (!schedule || !unusual || plan.overload || options.killable.length === 0) return null;
  let events = 0;
  for (const candidate of await killsIn({ ...plan, schedule }, unusual, options)) {
    if (events > BUDGET.events || options.interrupt?.aborted) break;
    const result = await simulateCandidate(candidate, group, options);
    if (shows(result, group)) return withListedEnd(candidate, group, options);
    events += result.eventCount;
  }
  return null;
}

/** Plans that kill one node at the moment of the replaced fault, or at an I/O event near it. The nodes take turns. */
async function killsIn(
  { longOutage: _, ...plan }: ScheduledPlan,
  { at, startAtMs }: ScheduledFault,
  { killable, subject }: EverydayOptions,
): Promise<readonly ScheduledPlan[]> {
  // Final operations at fixed times could meet a node that is down, and fail for that reason alone.
  const schedule = {
    ...plan.schedule,
    faults: [],
    generatesEnd: plan.schedule.generatesEnd || ("unprobed" as const),
  };
  const operations = await withoutFinalOperations({ ...plan, schedule }, subject);
  const lists: (readonly ScheduledPlan[])[] = [];
  for (const node of killable.filter((it) => plan.nodes.includes(it))) {
    const times = { startAtMs, stopAtMs: startAtMs + DOWN_MS, ...(at && { at }) };
    const faults = [{ fault: "kill" as const, value: { nodes: [node] }, ...times }];
    const timeLimitMs = Math.ceil(Math.max(...timesOf({ faults, operations }))) + SETTLE_MS;
    const killed = { ...plan, timeLimitMs, schedule: { ...schedule, faults, operations } };
    const moved = await withMovedFault(killed, 0, subject);
    const isAfterOwnIo = ({
      schedule: {
        faults: [kill],
      },
    }: ScheduledPlan): boolean => kill?.at?.node === node && kill.at.when === "after";
    lists.push([killed, ...moved.filter(isAfterOwnIo)]);
  }
  const inTurn = lists.flatMap((list) => [...list.entries()]).sort(([a], [b]) => a - b);
  return inTurn.slice(0, BUDGET.runs).map(([, it]) => ({ ...it, faults: ["kill"] }));
}

/** Puts the requests that probe for recovery into the schedule, where shrinking can remove them from the story. */
async function withListedEnd(
  plan: ScheduledPlan,
  group: string,
  { subject }: EverydayOptions,
): Promise<Plan> {
  const { history } = await simulate(plan, { subject, onlyInvariants: true });
  const listed = {
    ...plan,
    schedule: { ...scheduleOf(history, plan), faults: plan.schedule.faults },
  };
  return shows(await simulateCandidate(listed, group, { subject }), group) ? listed : plan;
}
