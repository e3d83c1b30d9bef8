import type { Budget } from "../budget.ts";
import { type Decision, decideBySearch, type Part, type Subject } from "../decide.ts";
import type { Operation } from "../operation.ts";
import { queueViolation } from "../queues/explain.ts";
import type { QueueViolation } from "../queues/queue.ts";
import { type Step, stepText } from "../step.ts";
import { Effort } from "./effort.ts";
import { explain } from "./explain.ts";
import { minimize } from "./minimize.ts";

/** A subset of the history that is not linearizable, and that none of the omitted operations could make legal. */
export interface Counterexample<State, Input, Output> {
  readonly partition: unknown;
  /** In call order. */
  readonly operations: readonly Operation<Input, Output>[];
  /**
   * True if removing any further operation would make the rest legal, or would separate a read from its write. False if
   * the shrinking budget ran out before that was established.
   */
  readonly minimal: boolean;
  /** Why the operations are not linearizable, one step of the argument per line. */
  readonly explanation: readonly string[];
  /** The same steps with operation ids separate from the text, so that you can name or link the operations. */
  readonly steps: readonly Step[];
  /** The type of violation, for a FIFO queue with distinct values. */
  readonly violation?: QueueViolation["kind"];
  /** The operation that cannot be linearized before its return, if the search identified one. */
  readonly stuck?: Operation<Input, Output>;
  /** Up to 16 of the states that were possible before `stuck` returned. */
  readonly states: readonly State[];
}

/** Budgets in search steps. Each takes about half a second to use up. */
const STEPS_TO_SHRINK = 40_000;
const STEPS_TO_DEAD_END = 10_000;
const MOST_STATES = 16;
const MEMORY_BYTES = 64 * 1024 * 1024;

export function explainIllegal<State, Input, Output>(
  subject: Subject<State, Input, Output>,
  part: Part,
  first: Decision<State>,
  budget: Budget,
): Counterexample<State, Input, Output> {
  const effort = new Effort(budget, STEPS_TO_SHRINK);
  const minimum = minimize(subject, part, first, effort);
  const { members, loose, exhausted } = minimum;
  const isWhole = members.length === first.conflicting.length && first.stuck >= 0;
  const last =
    minimum.deadEnd ?? (isWhole ? first : deadEnd(subject, part.key, members, loose, budget));
  const steps = explain(subject, first.relevant ?? part.members, minimum, last);
  const operationOf = (member: number) => subject.operations[member] as Operation<Input, Output>;
  return {
    partition: part.key,
    operations: members.map(operationOf),
    minimal: exhausted,
    ...violationOf(subject, members),
    explanation: steps.map((each) => stepText(each, subject.model.describeId)),
    steps,
    ...(last.stuck >= 0 && { stuck: operationOf(last.stuck) }),
    states: last.states.slice(0, MOST_STATES),
  };
}

function violationOf<State, Input, Output>(
  { model, operations, timeline }: Subject<State, Input, Output>,
  members: readonly number[],
): Pick<Counterexample<State, Input, Output>, "violation"> {
  const violation = model.queue && queueViolation(model.queue, operations, timeline, members);
  return violation ? { violation: violation.kind } : {};
}

/** Finds the stuck operation and the possible states, which fast paths and searches with lookahead do not report. */
function deadEnd<State, Input, Output>(
  subject: Subject<State, Input, Output>,
  key: unknown,
  members: readonly number[],
  asWrites: ReadonlySet<number>,
  budget: Budget,
): Decision<State> {
  const effort = new Effort(budget, STEPS_TO_DEAD_END);
  const share = {
    budget: effort.budget,
    deadline: 0,
    memoryBytes: MEMORY_BYTES,
    looksAhead: false,
    asWrites,
  };
  const decision = decideBySearch(subject, { key, members: Int32Array.from(members) }, share);
  return decision.result === "illegal" ? decision : { ...decision, stuck: -1, states: [] };
}
