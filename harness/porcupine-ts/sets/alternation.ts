import type { RegisterView } from "../model.ts";
import type { Operation } from "../operation.ts";
import { actionsOf } from "../register/actions.ts";
import { sortedBy } from "../sorted.ts";
import { type CheckDeadline, CLOCK_MASK, NEVER, type Timeline } from "../timeline.ts";
import { demandsOf } from "./demands.ts";
import { Replay } from "./replay.ts";

export type AlternationOutcome =
  | {
      readonly result: "ok";
      /** Operation numbers in a legal order. */
      readonly order: Int32Array;
    }
  | {
      readonly result: "illegal";
      /** The operation numbers of an illegal subset, in call order. */
      readonly conflicting: readonly number[];
      /** That subset plus all operations called later, which may overlap it. */
      readonly relevant: Int32Array;
    };

/**
 * Checks a two-valued register in O(n log n), even if values repeat. Examples are a lock, and one element of a set
 * whose adds and removes report what they found. Such a history is a sequence of moves between the two values.
 *
 * The algorithm sweeps through calls and returns, and moves the value as late as possible: only when an operation is
 * about to return without being linearized, and then at most twice. Moving earlier gains nothing, because every
 * operation that could have used the earlier move is still open. Each move is made by the eligible operation that
 * returns first, since the others can make a later move. Operations that never returned are used last.
 *
 * A plain write that returned breaks this rule, because it may or may not move the value. Take a `remove` and an `add`
 * without outputs over [0, 1], then `contains` over [2, 3]. Moving only for the add wrongly rejects `contains ->
 * false`, and moving for both wrongly rejects `contains -> true`. Both cases would have to be tracked, so the result is
 * null. It is also null if there are more than two values.
 * @param members operation numbers in call order.
 */
export function decideByAlternation<Input, Output>(
  register: RegisterView<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: Int32Array,
  checkDeadline: CheckDeadline = () => {},
): AlternationOutcome | null {
  const returnsAt = members.map((member) => timeline.returnAt[member] as number);
  const demands = demandsOf(
    actionsOf(register, operations, timeline, members, checkDeadline),
    returnsAt,
  );
  if (!demands) return null;
  checkDeadline();
  const replay = new Replay(demands, returnsAt);
  const ending = byReturn(returnsAt);
  checkDeadline();
  let ended = 0;
  for (const index of ending) {
    if ((++ended & CLOCK_MASK) === CLOCK_MASK) checkDeadline();
    beginUntil(returnsAt[index] as number, replay, timeline, members);
    if (replay.end(index)) continue;
    const conflicting = replay.sinceQuiet().map((place) => members[place] as number);
    const later = members.subarray(replay.begun);
    const relevant = new Int32Array(conflicting.length + later.length);
    relevant.set(conflicting);
    relevant.set(later, conflicting.length);
    return { result: "illegal", conflicting: [...conflicting], relevant };
  }
  return { result: "ok", order: replay.order().map((index) => members[index] as number) };
}

function beginUntil(
  limitAt: number,
  replay: Replay,
  { callAt }: Timeline,
  members: Int32Array,
): void {
  while (replay.begun < members.length) {
    if ((callAt[members[replay.begun] as number] as number) > limitAt) return;
    replay.beginNext();
  }
}

/** The indexes of the operations that returned, in return order. */
function byReturn(returnsAt: Int32Array): Int32Array {
  const indexes = returnsAt.map((_, index) => index);
  const returned = indexes.filter((index) => returnsAt[index] !== NEVER);
  const order = sortedBy(returned.map((index) => returnsAt[index] as number));
  return order.map((place) => returned[place] as number);
}
