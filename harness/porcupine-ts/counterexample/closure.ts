import type { RegisterAction, RegisterView, Value } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { countUpTo } from "../sorted.ts";
import { NEVER, type Timeline } from "../timeline.ts";

/** Operations in call order. `loose` holds the compare-and-sets that are treated as unconditional writes. */
export interface LooseSet {
  readonly members: readonly number[];
  readonly loose: ReadonlySet<number>;
}

/**
 * Extends a subset of a history with the writes that its reads may depend on.
 *
 * A subset is a valid counterexample only if removing operations did not create the violation. For example, without
 * `write 3`, `read -> 3` looks illegal in any history. So the subset must be legal whenever the full history is.
 *
 * Take a legal order of the full history and delete the omitted operations. A remaining read is still legal if the last
 * write before it also remains. So for each kept read, compare-and-set or failed compare-and-set r, the closure keeps
 * every operation w that wrote a value matching r and may have been the last write before r. That is ruled out if w was
 * called after r returned, or if a kept operation definitely changed the value in between: it was called after w
 * returned, and returned before r was called.
 *
 * Repeated values need no special rule: every writer of the value is kept unless it is ruled out. A failed
 * compare-and-set that does not report the value it found matches many values, so it keeps many writers.
 *
 * If all writers are ruled out, one is kept anyway, to show where the value came from.
 */
export class Closure<Input, Output> {
  readonly #register: RegisterView<Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];
  readonly #timeline: Timeline;
  readonly #writers: number[] = [];
  /** The value that each of `#writers` writes. */
  readonly #values: Value[] = [];
  readonly #writersOf = new Map<Value, number[]>();

  /** @param all every operation of the register that could affect the kept ones, in call order. */
  constructor(
    register: RegisterView<Input, Output>,
    operations: readonly Operation<Input, Output>[],
    timeline: Timeline,
    all: Iterable<number>,
  ) {
    this.#register = register;
    this.#operations = operations;
    this.#timeline = timeline;
    for (const member of all) {
      const value = written(this.#action(member));
      if (value === undefined) continue;
      this.#writers.push(member);
      this.#values.push(value);
      const writers = this.#writersOf.get(value);
      if (writers) writers.push(member);
      else this.#writersOf.set(value, [member]);
    }
  }

  /** The smallest closed superset of `kept`, in call order. Null if it is larger than `limit`. */
  around(kept: Iterable<number>, limit = Number.POSITIVE_INFINITY): readonly number[] | null {
    const chosen = new Set(kept);
    // `chosen` grows during the iteration, so added operations get their writers too.
    return this.#add(chosen, chosen, limit);
  }

  /**
   * Like `around`, but does not add the writers that the added compare-and-sets depend on. The caller must treat those
   * compare-and-sets as unconditional writes; the subset is then legal whenever the full history is. Otherwise one
   * compare-and-set that never returned would pull in every writer of its expected value, recursively.
   */
  aroundLoosely(kept: readonly number[], limit: number): LooseSet | null {
    const members = this.#add(new Set(kept), kept, limit);
    if (!members) return null;
    const core = new Set(kept);
    const isLoose = (member: number) => !core.has(member) && this.#action(member).kind === "cas";
    return { members, loose: new Set(members.filter(isLoose)) };
  }

  #add(chosen: Set<number>, readers: Iterable<number>, limit: number): readonly number[] | null {
    const { callAt, returnAt } = this.#timeline;
    const lastChangeBefore = this.#certainChanges([...chosen]);
    for (const reader of readers) {
      if (chosen.size > limit) return null;
      const lastChangeAt = lastChangeBefore(callAt[reader] as number);
      const suitable = this.#suitable(reader).filter((writer) => writer !== reader);
      const begun = suitable.filter(
        (writer) => (callAt[writer] as number) < (returnAt[reader] as number),
      );
      const possible = begun.filter((writer) => (returnAt[writer] as number) >= lastChangeAt);
      for (const writer of possible) chosen.add(writer);
      const witness = begun.at(-1) ?? suitable[0];
      if (possible.length === 0 && witness !== undefined) chosen.add(witness);
    }
    if (chosen.size > limit) return null;
    return [...chosen].sort((a, b) => (callAt[a] as number) - (callAt[b] as number));
  }

  /** The operations that write a value which the reader could have observed. */
  #suitable(reader: number): readonly number[] {
    const action = this.#action(reader);
    switch (action.kind) {
      case "read":
        return this.#writersOf.get(action.value) ?? [];
      case "cas":
        return this.#writersOf.get(action.from) ?? [];
      case "differs":
        return this.#writers.filter((_, i) => this.#values[i] !== action.value);
      default:
        return [];
    }
  }

  /** Returns a lookup from a position to the latest call among the chosen writes that returned before it. */
  #certainChanges(chosen: readonly number[]): (position: number) => number {
    const { callAt, returnAt } = this.#timeline;
    const changes = chosen
      .filter((one) => returnAt[one] !== NEVER && written(this.#action(one)) !== undefined)
      .sort((a, b) => (returnAt[a] as number) - (returnAt[b] as number));
    const latestCalls: number[] = [];
    let latest = -1;
    for (const change of changes) {
      latest = Math.max(latest, callAt[change] as number);
      latestCalls.push(latest);
    }
    const returns = Int32Array.from(changes, (change) => returnAt[change] as number);
    return (position) => latestCalls[countUpTo(returns, position - 1) - 1] ?? -1;
  }

  #action(member: number): RegisterAction {
    const operation = this.#operations[member] as Operation<Input, Output>;
    return this.#register.action(operation.input, outputOf(operation));
  }
}

/** True if the action observes the register, and `value` is consistent with what it observed. */
export function suits(action: RegisterAction, value: Value): boolean {
  switch (action.kind) {
    case "read":
      return action.value === value;
    case "cas":
      return action.from === value;
    case "differs":
      return action.value !== value;
    default:
      return false;
  }
}

/** The value that a write or cas stores; undefined for other operations. */
export function written(action: RegisterAction): Value | undefined {
  if (action.kind === "write") return action.value;
  return action.kind === "cas" ? action.to : undefined;
}
