import { shortCycle, shortestPath } from "../../graph/cycles.ts";
import { stepsAlong } from "../../graph/steps-along.ts";
import { topological } from "../../graph/topological.ts";
import type { CommitOrder, Step } from "./commit-order.ts";

/** A short cycle, or null if the order is acyclic. */
export function cycleIn(order: CommitOrder): readonly Step[] | null {
  const sorted = topological(order);
  if ("order" in sorted) return null;
  const cycle = shortCycle(order, sorted.cyclic) ?? [];
  return stepsIn(order, [...cycle, ...cycle.slice(0, 1)]);
}

/** A shortest path of at least one step, or an empty array if there is no path. */
export function stepsBetween(order: CommitOrder, from: number, to: number): readonly Step[] {
  return stepsIn(order, shortestPath(order, from, to, () => true) ?? []);
}

function stepsIn(order: CommitOrder, path: readonly number[]): readonly Step[] {
  const isWithinSession = ({ reason }: Step): boolean => reason.kind === "session";
  return stepsAlong(path, (from, to) => order.step(from, to), isWithinSession);
}
