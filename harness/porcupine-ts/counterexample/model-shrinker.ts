import type { Decision, Subject } from "../decide.ts";
import { decideBySearch } from "../decide.ts";
import type { Model } from "../model.ts";
import { nondeterministic, type PossibleStates } from "../nondeterministic.ts";
import { type Operation, outputOf } from "../operation.ts";
import { NEVER } from "../timeline.ts";
import { combinations } from "./combinations.ts";
import type { Effort } from "./effort.ts";

/** An input tagged with its operation number, so that the model can look up whether the operation was omitted. */
interface Numbered<Input> {
  readonly member: number;
  readonly input: Input;
}

/** With more possible states than this, each step is expensive and a contradiction is unlikely. */
const MOST_STATES = 256;
/** One search step can create hundreds of large states, so this many characters of state keys count as a step. */
const CHARS_PER_STEP = 1_000;
/** Up to this number of operations, all subsets are tried. */
const FEW = 10;
const MEMORY_BYTES = 64 * 1024 * 1024;

/** Aborts a search when the set of possible states exceeds `MOST_STATES`. */
class TooManyStates extends Error {}

/**
 * Shrinks a counterexample for an arbitrary model. A subset is accepted only if it has no legal order, whether or not
 * each omitted operation took effect (with its recorded output and timing). You can therefore understand the
 * counterexample without looking at the omitted operations.
 */
export class ModelShrinker<State, Input, Output> {
  /** The operations to choose a subset from. */
  readonly members: readonly number[];
  readonly #subject: Subject<State, Input, Output>;
  readonly #numbered: Subject<PossibleStates<State>, Numbered<Input>, Output>;
  readonly #horizon: number;
  readonly #effort: Effort;
  #kept: ReadonlySet<number> = new Set();

  /*   * @param all the operations of an illegal partition, in call order.
   * @param first the result of the search that found the partition illegal.
   */
  constructor(
    subject: Subject<State, Input, Output>,
    all: Int32Array,
    first: Decision<State>,
    effort: Effort,
  ) {
    const { operations, timeline } = subject;
    this.#subject = subject;
    this.#effort = effort;
    const hasFew = all.length <= FEW;
    this.members = hasFew ? [...all] : first.conflicting;
    // An operation that was open at the first dead end may have observed a later one, which is not in `members`.
    this.#horizon = hasFew ? Number.POSITIVE_INFINITY : first.horizon;
    const numbered: Operation<Numbered<Input>, Output>[] = [];
    for (const member of this.members) {
      const operation = operations[member] as Operation<Input, Output>;
      numbered[member] = { ...operation, input: { member, input: operation.input } };
    }
    const model = this.#modelOf(subject.model);
    this.#numbered = { model, operations: numbered, timeline };
  }

  /** True if the kept operations are illegal whether or not the omitted ones took effect. */
  isIllegal(kept: readonly number[]): boolean {
    return this.#search(kept) !== null;
  }

  /**
   * Where the search of the kept operations gets stuck, with all states that the omitted operations make possible
   * there. Null if the omitted operations are all read-only, or the search finds no violation.
   */
  deadEnd(kept: readonly number[]): Decision<State> | null {
    const others = this.members.filter((member) => !kept.includes(member));
    const decision = others.every((member) => this.#isRead(member)) ? null : this.#search(kept);
    if (decision === null) return null;
    const { stateKey } = this.#subject.model;
    const states = new Map(
      decision.states.flatMap((each) => each.states.map((state) => [stateKey(state), state])),
    );
    return { ...decision, states: [...states.values()] };
  }

  /** Returns null if the kept operations are legal, or the search is inconclusive. */
  #search(kept: readonly number[]): Decision<PossibleStates<State>> | null {
    this.#kept = new Set(kept);
    const members = this.members.filter(
      (member) => this.#kept.has(member) || !this.#isRead(member),
    );
    const part = { key: undefined, members: Int32Array.from(members) };
    const share = { budget: this.#effort.budget, deadline: 0, memoryBytes: MEMORY_BYTES };
    try {
      const decision = decideBySearch(this.#numbered, part, share);
      return decision.result === "illegal" && decision.horizon <= this.#horizon ? decision : null;
    } catch (error) {
      if (error instanceof TooManyStates) return null;
      throw error;
    }
  }

  /** Tries all subsets smaller than `kept`, if there are few operations. Null if it finds no illegal one. */
  fewerThan(kept: readonly number[]): readonly number[] | null {
    if (this.members.length > FEW) return null;
    for (let size = 1; size < kept.length; size++)
      for (const some of combinations(this.members, size)) {
        if (this.#effort.isSpent) return null;
        if (this.isIllegal(some)) return some;
      }
    return null;
  }

  #isRead(member: number): boolean {
    const operation = this.#subject.operations[member] as Operation<Input, Output>;
    return this.#subject.model.readOnly?.(operation.input, outputOf(operation)) ?? false;
  }

  #modelOf(
    model: Model<State, Input, Output>,
  ): Model<PossibleStates<State>, Numbered<Input>, Output> {
    const keys = new Map<unknown, number>();
    const { inputKey } = model;
    const { returnAt } = this.#subject.timeline;
    const possible = nondeterministic<State, Numbered<Input>, Output>({
      name: model.name,
      init: model.init,
      step: (state, { input, member }, output) => {
        const next = model.step(state, input, output);
        const mayBeOmitted = !this.#kept.has(member) && returnAt[member] !== NEVER;
        return [...(mayBeOmitted ? [state] : []), ...(next === null ? [] : [next])];
      },
      stateKey: (state) => {
        const key = model.stateKey(state);
        if (typeof key === "string") this.#effort.spend(key.length / CHARS_PER_STEP);
        const known = keys.get(key) ?? keys.size;
        keys.set(key, known);
        return known;
      },
      ...(inputKey && { inputKey: ({ input }) => inputKey(input) }),
      describeOperation: ({ input }, output) => model.describeOperation(input, output),
      describeState: (state) => model.describeState(state),
    });
    return {
      ...possible,
      step: (state, input, output) => {
        const next = possible.step(state, input, output);
        if (next !== null && next.states.length > MOST_STATES) throw new TooManyStates();
        return next;
      },
    };
  }
}
