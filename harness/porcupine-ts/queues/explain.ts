import type { QueueView } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { NONE } from "../register/actions.ts";
import { joinSteps, type Step, step } from "../step.ts";
import type { Timeline } from "../timeline.ts";
import type { Stay } from "./lives.ts";
import { decideQueue, type QueueViolation } from "./queue.ts";

/** How to speak of operations. */
interface QueueNames {
  /** `dequeue 17`. */
  readonly short: (member: number) => Step;
  /** What it put in or took. */
  readonly value: (member: number) => string;
}

/**
 * Why these operations of a queue cannot be, one step a line. Null when the fast path does not say that they cannot.
 *
 * @param short names an operation: `dequeue 17`.
 */
export function explainQueue<Input, Output>(
  queue: QueueView<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: readonly number[],
  short: (member: number) => Step,
): readonly Step[] | null {
  const violation = queueViolation(queue, operations, timeline, members);
  if (violation === null) return null;
  const value = (member: number) => {
    const operation = operations[member] as Operation<Input, Output>;
    const action = queue.action(operation.input, outputOf(operation));
    return action.kind === "empty" ? "nothing" : queue.describeValue(action.value);
  };
  return explainViolation({ short, value }, violation);
}

/** What these operations of a queue break. Null when the fast path does not say that they break anything. */
export function queueViolation<Input, Output>(
  queue: QueueView<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: readonly number[],
): QueueViolation | null {
  const outcome = decideQueue(queue, operations, timeline, Int32Array.from(members));
  return outcome?.result === "illegal" ? outcome.violation : null;
}

function explainViolation(names: QueueNames, violation: QueueViolation): readonly Step[] {
  const { short, value } = names;
  switch (violation.kind) {
    case "thin-air": {
      const { dequeue } = violation;
      return [
        step`${short(dequeue)} returned ${value(dequeue)}, but nobody enqueued ${value(dequeue)}`,
      ];
    }
    case "early": {
      const { enqueue, dequeue } = violation;
      return [
        step`${took(names, dequeue)} had finished before ${put(names, enqueue)} began, but nothing else enqueued ${value(enqueue)}`,
      ];
    }
    case "twice": {
      const [one, other] = violation.dequeues;
      return [
        step`${short(one)} and ${short(other)} both returned ${value(one)}`,
        step`but ${value(one)} was there only once, by ${short(violation.enqueue)}`,
      ];
    }
    case "overtaken":
      return explainOvertaking(names, violation.first, violation.second);
    case "never-empty": {
      const empty = short(violation.empty);
      return [
        step`${empty} found the queue empty, but something was in it all the while:`,
        ...violation.stays.map((stay) => explainStay(names, stay)),
      ];
    }
    case "lost": {
      const { lost, overtakers, unreturned } = violation;
      return [
        ...lost.map((stay, i) => explainLoss(names, stay, overtakers[i] as Stay)),
        explainTakers(names, lost, unreturned),
      ];
    }
  }
}

function explainOvertaking(names: QueueNames, first: Stay, second: Stay): readonly Step[] {
  const { short, value } = names;
  const stillThere =
    first.dequeue === NONE
      ? "no dequeue had taken it by then"
      : step`${took(names, first.dequeue)} began after ${short(second.dequeue)} had finished`;
  return [
    step`${short(second.dequeue)} returned ${value(second.dequeue)}, but ${value(first.enqueue)} was in front of it: ${put(names, first.enqueue)} had finished before ${put(names, second.enqueue)} began`,
    step`and ${value(first.enqueue)} was still there: ${stillThere}`,
  ];
}

function explainStay(names: QueueNames, { enqueue, dequeue }: Stay): Step {
  const since = step`${names.value(enqueue)} since ${names.short(enqueue)} had finished`;
  return dequeue === NONE
    ? step`${since}, and no dequeue took it`
    : step`${since}, until ${names.short(dequeue)} began to take it`;
}

function explainLoss(names: QueueNames, lost: Stay, overtaker: Stay): Step {
  const { short, value } = names;
  return step`${value(lost.enqueue)} was in front of ${value(overtaker.enqueue)}, which ${short(overtaker.dequeue)} returned, but no dequeue returned ${value(lost.enqueue)}`;
}

function explainTakers(
  { short }: QueueNames,
  lost: readonly Stay[],
  unreturned: readonly number[],
): Step {
  const only = `${unreturned.length} of these ${lost.length}`;
  return step`and at most ${only} went to dequeues that never returned: ${joinSteps(unreturned.map(short), ", ")}`;
}

/** To go on from: `enqueue 4 of 5`. */
function put({ short, value }: QueueNames, enqueue: number): Step {
  return step`${short(enqueue)} of ${value(enqueue)}`;
}

/** To go on from: `dequeue 17, which returned 3,`. */
function took({ short, value }: QueueNames, dequeue: number): Step {
  return step`${short(dequeue)}, which returned ${value(dequeue)},`;
}
