// A run of a hunt serves several workloads at once. Each *group* of clients has its own keys, time window and checkers.

import { History } from "../history/history.ts";
import type { WorkloadOfClient } from "../history/recovery-status.ts";
import { NEMESIS, type Process } from "../ids.ts";
import type { Plan } from "./plan.ts";

export type ClientGroup = NonNullable<Plan["groups"]>[number];
type Grouped = Pick<Plan, "concurrency" | "groups">;

/** The distance between the keys of two groups. Workloads that use keys in pairs or triples need a multiple of those. */
export const KEYS_PER_GROUP = 600_000;

/** The plan with these groups. Without an audited group, it has no audit. */
export function withGroups({ audit, ...plan }: Plan, groups: readonly ClientGroup[]): Plan {
  return {
    ...plan,
    groups,
    workload: groups[0]?.workload ?? plan.workload,
    concurrency: groups.reduce((sum, it) => sum + it.concurrency, 0),
    ...(audit && groups.some((it) => it.isAudited) && { audit }),
  };
}

/** Spare clients add timeouts. Those would count against the user's limits, and are hard to check if values repeat. */
export function suitsSpares({ availability, overload, thresholds, valueCount }: Plan): boolean {
  return (availability ?? overload ?? thresholds ?? valueCount) === null;
}

/** The groups get their threads in order. */
export function firstThreadOf({ groups = [] }: Grouped, group: ClientGroup): number {
  return groups.slice(0, groups.indexOf(group)).reduce((sum, it) => sum + it.concurrency, 0);
}

/** The audit writes its markers as the nemesis. */
export function groupOfProcess({ concurrency, groups = [] }: Grouped, process: Process) {
  if (process === NEMESIS) return groups.find((it) => it.isAudited);
  let thread = process % concurrency;
  return groups.find((it) => {
    thread -= it.concurrency;
    return thread < 0;
  });
}

/** The lines of some groups, with all faults and notes. A plan without groups keeps its whole history. */
export function historyOfGroups(
  history: History,
  plan: Grouped,
  accepts: (group: ClientGroup) => unknown,
): History {
  if (plan.groups === undefined) return history;
  const byThread = plan.groups.flatMap((it) => new Array(it.concurrency).fill(accepts(it)));
  const ops = [];
  for (let at = 0; at < history.lineCount; at++) {
    const process = history.lines.process(at);
    if (process === NEMESIS || byThread[process % plan.concurrency]) ops.push(history.opAt(at));
  }
  return new History(ops, history.facts);
}

/** Whether the group works until the end of the run. */
export function isLasting(
  { untilMs }: ClientGroup,
  { timeLimitMs }: Pick<Plan, "timeLimitMs">,
): boolean {
  return untilMs >= timeLimitMs;
}

/** Each lasting group must recover by itself, or else one workload's writes would hide those of another that stay dead. */
export function recoveringWorkloads(plan: Plan): WorkloadOfClient | undefined {
  if (!plan.groups?.some((it) => isLasting(it, plan)) || plan.groups.length === 1) return undefined;
  const byThread = plan.groups.flatMap((it) =>
    new Array<string | null>(it.concurrency).fill(isLasting(it, plan) ? it.workload : null),
  );
  return (process) => byThread[process % plan.concurrency] ?? null;
}
