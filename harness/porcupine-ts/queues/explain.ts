import type { QueueView } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { NONE } from "../register/actions.ts";
import { joinSteps, type Step, step } from "../step.ts";
import type { Timeline } from "../timeline.ts";
import type { Entry } from "./lifetimes.ts";
import { decideQueue, type QueueViolation } from "./queue.ts";

/** Formats operations for explanations. */
interface QueueNames {
  /** `dequeue 17`. */
  readonly short: (member: number) => Step;
  /** The value that the operation enqueued or dequeued. */
  readonly value: (member: number) => string;
}

/**
 * Explains why queue operations are illegal, one step per line. Null if the fast path finds no violation.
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

/** The violation that the fast path finds in these queue operations, or null. */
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
        step`${short(dequeue)} returned ${value(dequeue)}, but no operation enqueued ${value(dequeue)}`,
      ];
    }
    case "early": {
      const { enqueue, dequeue } = violation;
      return [
        step`${took(names, dequeue)} completed before ${put(names, enqueue)} was invoked, but no other operation enqueued ${value(enqueue)}`,
      ];
    }
    case "twice": {
      const [one, other] = violation.dequeues;
      return [
        step`${short(one)} and ${short(other)} both returned ${value(one)}`,
        step`but ${value(one)} was enqueued only once, by ${short(violation.enqueue)}`,
      ];
    }
    case "overtaken":
      return explainOvertaking(names, violation.first, violation.second);
    case "never-empty": {
      const empty = short(violation.empty);
      return [
        step`${empty} found the queue empty, but the queue held at least one element the whole time:`,
        ...violation.stays.map((stay) => explainEntry(names, stay)),
      ];
    }
    case "lost": {
      const { lost, overtakers, unreturned } = violation;
      return [
        ...lost.map((stay, i) => explainLoss(names, stay, overtakers[i] as Entry)),
        explainTakers(names, lost, unreturned),
      ];
    }
  }
}

function explainOvertaking(names: QueueNames, first: Entry, second: Entry): readonly Step[] {
  const { short, value } = names;
  const stillThere =
    first.dequeue === NONE
      ? "no dequeue had returned it by then"
      : step`${took(names, first.dequeue)} was invoked after ${short(second.dequeue)} completed`;
  return [
    step`${short(second.dequeue)} returned ${value(second.dequeue)}, but ${value(first.enqueue)} was ahead of it in the queue: ${put(names, first.enqueue)} completed before ${put(names, second.enqueue)} was invoked`,
    step`and ${value(first.enqueue)} was still in the queue: ${stillThere}`,
  ];
}

function explainEntry(names: QueueNames, { enqueue, dequeue }: Entry): Step {
  const since = step`${names.value(enqueue)} was in the queue after ${names.short(enqueue)} completed`;
  return dequeue === NONE
    ? step`${since}, and no dequeue returned it`
    : step`${since}, at least until ${names.short(dequeue)} was invoked`;
}

function explainLoss(names: QueueNames, lost: Entry, overtaker: Entry): Step {
  const { short, value } = names;
  return step`${value(lost.enqueue)} was ahead of ${value(overtaker.enqueue)}, which ${short(overtaker.dequeue)} returned, but no dequeue returned ${value(lost.enqueue)}`;
}

function explainTakers(
  { short }: QueueNames,
  lost: readonly Entry[],
  unreturned: readonly number[],
): Step {
  const only = `${unreturned.length} of these ${lost.length}`;
  return step`dequeues that never returned can account for at most ${only} missing values: ${joinSteps(unreturned.map(short), ", ")}`;
}

/** The subject of a sentence: `enqueue 4, which added 5,`. */
function put({ short, value }: QueueNames, enqueue: number): Step {
  return step`${short(enqueue)}, which added ${value(enqueue)},`;
}

/** The subject of a sentence: `dequeue 17, which returned 3,`. */
function took({ short, value }: QueueNames, dequeue: number): Step {
  return step`${short(dequeue)}, which returned ${value(dequeue)},`;
}
