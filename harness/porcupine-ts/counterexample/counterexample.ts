import type { Budget } from "../budget.ts";
import { type Decision, decideBySearch, type Part, type Subject } from "../decide.ts";
import type { Operation } from "../operation.ts";
import { queueViolation } from "../queues/explain.ts";
import type { QueueViolation } from "../queues/queue.ts";
import { type Step, stepText } from "../step.ts";
import { Effort } from "./effort.ts";
import { explain } from "./explain.ts";
import { minimise } from "./minimise.ts";

/** Operations that are illegal by themselves, and because of themselves: no operation left out could excuse them. */
export interface Counterexample<State, Input, Output> {
  readonly partition: unknown;
  /** In the order of their calls. */
  readonly operations: readonly Operation<Input, Output>[];
  /**
   * True when leaving out any one more would make the rest legal, or would leave a read without its write. False: what may be spent
   * on leaving out was spent before that was known.
   */
  readonly minimal: boolean;
  /** Why, in words, one step a line. */
  readonly explanation: readonly string[];
  /** The same steps with the ids of operations kept apart from the text, so that you can name or link the operations yourself. */
  readonly steps: readonly Step[];
  /** What a queue of distinct values did wrong, where that is all. */
  readonly violation?: QueueViolation["kind"];
  /** The operation, if it is one, that fits nowhere before its return. */
  readonly stuck?: Operation<Input, Output>;
  /** States that were possible until then, a few of them. */
  readonly states: readonly State[];
}

/** Steps of searches: about half a second for each. */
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
  const minimum = minimise(subject, part, first, effort);
  const { members, loose, exhausted } = minimum;
  const isWhole = members.length === first.culprits.length && first.stuck >= 0;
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

/** Where the few operations that are left lead: the fast path and a search that looks ahead do not tell. */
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
