import { FAULT_NAMES, type FaultName } from "../core/faults/faults.ts";
import type { Schedule, ScheduledFault } from "../core/faults/schedule.ts";
import type { NodeId } from "../core/ids.ts";
import type { Plan } from "../core/plans/plan.ts";
import { faultNamed, hasTrait } from "../nemesis/faults/registry.ts";

/**
 * Removes the impossible parts of a plan's schedule: operations of nonexistent clients, faults on nonexistent nodes,
 * faults of zero length, and overlaps between faults of the same type. Updates `faults` to the types that remain.
 * Permanent damage is limited to a minority of nodes, because no system survives more, unless the plan sets
 * `unboundedDamage`. A plan without a schedule is returned unchanged.
 */
export function normalizePlan(plan: Plan): Plan {
  const { schedule } = plan;
  if (schedule === null) return plan;
  const operations = schedule.operations
    .filter(({ thread }) => thread < plan.concurrency)
    .toSorted((a, b) => a.atMs - b.atMs);
  const faults = possibleFaults(plan, schedule);
  const names = FAULT_NAMES.filter((name) => faults.some(({ fault }) => fault === name));
  return { ...plan, faults: names, schedule: { ...schedule, operations, faults } };
}

function possibleFaults(
  { nodes, unboundedDamage = false }: Plan,
  schedule: Schedule,
): readonly ScheduledFault[] {
  const freeFrom = new Map<FaultName, number>();
  const harmed = new Set<NodeId>();
  return schedule.faults
    .toSorted((a, b) => a.startAtMs - b.startAtMs)
    .flatMap((each): readonly ScheduledFault[] => {
      const startAtMs = Math.max(each.startAtMs, freeFrom.get(each.fault) ?? 0);
      if (each.stopAtMs <= startAtMs) return [];
      const isBounded = hasTrait(each.fault, "isLasting") && !unboundedDamage;
      const kept = isBounded
        ? (node: NodeId) => nodes.includes(node) && mayHarm(node, nodes, harmed)
        : (node: NodeId) => nodes.includes(node);
      const fault = onNodes(each, kept);
      if (fault === null) return [];
      freeFrom.set(each.fault, each.stopAtMs);
      return [{ ...fault, startAtMs }];
    });
}

/** Whether the node can be damaged without exceeding a minority. If so, adds it to `harmed`. */
function mayHarm(node: NodeId, nodes: readonly NodeId[], harmed: Set<NodeId>): boolean {
  if (harmed.has(node)) return true;
  if (2 * (harmed.size + 1) >= nodes.length) return false;
  harmed.add(node);
  return true;
}

/** Restricts a fault to the kept nodes, or returns null if none remain. A value that only names a target is kept. */
function onNodes(fault: ScheduledFault, isKept: (node: NodeId) => boolean): ScheduledFault | null {
  const value = faultNamed(fault.fault).shrinking.on(fault.value, isKept);
  return value === null ? null : { ...fault, value };
}
