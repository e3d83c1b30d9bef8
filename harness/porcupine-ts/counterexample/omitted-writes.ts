import type { RegisterAction, RegisterView, Value } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { NONE } from "../register/actions.ts";
import { NEVER, type Timeline } from "../timeline.ts";
import { suits, written } from "./closure.ts";

/** The writes that were omitted from a counterexample, but whose value one of its operations could have observed. */
export class OmittedWrites {
  readonly #timeline: Timeline;
  /** The writes and compare-and-sets of the counterexample that returned, in call order. */
  readonly #changes: readonly number[];
  readonly #omitted: readonly number[];
  readonly #valueOf: (member: number) => Value | undefined;

  constructor(
    register: RegisterView<never, never>,
    operations: readonly Operation<unknown, unknown>[],
    timeline: Timeline,
    all: Int32Array,
    members: readonly number[],
  ) {
    const actionOf = (member: number): RegisterAction => {
      const operation = operations[member] as Operation<never, never>;
      return register.action(operation.input, outputOf(operation));
    };
    const chosen = new Set(members);
    const readers = members.map(actionOf);
    this.#timeline = timeline;
    this.#valueOf = (member) => written(actionOf(member));
    this.#changes = members.filter(
      (member) => timeline.returnAt[member] !== NEVER && written(actionOf(member)) !== undefined,
    );
    this.#omitted = [...all].filter((member) => {
      const value = written(actionOf(member));
      return (
        value !== undefined && !chosen.has(member) && readers.some((reader) => suits(reader, value))
      );
    });
  }

  get exist(): boolean {
    return this.#omitted.length > 0;
  }

  write(value: Value): boolean {
    return this.#omitted.some((write) => this.#valueOf(write) === value);
  }

  /** True if an omitted write may have taken effect between the returns of `early` and `late`. */
  between(early: number, late: number): boolean {
    const { callAt, returnAt } = this.#timeline;
    return this.#omitted.some(
      (write) =>
        (returnAt[write] as number) > (returnAt[early] as number) &&
        (callAt[write] as number) < (returnAt[late] as number),
    );
  }

  /** The last-called write of the counterexample that returned before `operation` was called, or NONE. */
  lastChangeBefore(operation: number): number {
    const { callAt, returnAt } = this.#timeline;
    const earlier = this.#changes.filter(
      (change) => (returnAt[change] as number) < (callAt[operation] as number),
    );
    return earlier.at(-1) ?? NONE;
  }
}
