import type { Shortage } from "./budget.ts";
import type { Decision, Part, Subject } from "./decide.ts";
import type { Operation } from "./operation.ts";
import { NEVER } from "./timeline.ts";

/** Why a check was inconclusive, and how far the search got. */
export interface Doubt<Input, Output> {
  readonly shortage: Shortage;
  /** One sentence for users. */
  readonly reason: string;
  /** The number of operations, in return order, that the search linearized, out of `total`. */
  readonly placed: number;
  readonly total: number;
  readonly configurations: number;
  /** The operations that were open at the furthest point of the search, in call order. */
  readonly open: readonly Operation<Input, Output>[];
}

export function doubtOf<State, Input, Output>(
  { operations, timeline: { callAt, returnAt } }: Subject<State, Input, Output>,
  { members }: Part,
  { shortage = "time", placed, total, configurations, stuck }: Decision<State>,
): Doubt<Input, Output> {
  const progress = { shortage, placed, total, configurations };
  if (stuck < 0)
    return {
      ...progress,
      reason: `the time limit was reached before the search of ${total} operations started`,
      open: [],
    };
  const at = returnAt[stuck] as number;
  const isOpen = (member: number) =>
    (callAt[member] as number) < at && (returnAt[member] as number) >= at;
  const open = [...members.filter(isOpen)];
  const unreturned = open.filter((member) => returnAt[member] === NEVER).length;
  const spent = `the search reached the ${shortage} limit`;
  return {
    ...progress,
    reason:
      `${spent} after ${configurations} configurations: ${placed} of ${total} operations linearized, ` +
      `${open.length} open at the furthest point, of which ${unreturned} never returned`,
    open: open.map((member) => operations[member] as Operation<Input, Output>),
  };
}
