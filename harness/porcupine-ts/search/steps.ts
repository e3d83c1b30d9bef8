import type { Model } from "../model.ts";
import type { Operation } from "../operation.ts";
import { States } from "./states.ts";
import type { Layout } from "./window.ts";

/** Returned instead of a state number if the operation is illegal in the given state. */
export const IMPOSSIBLE_STEP = -1;

/** The state transitions of a layout's operations, with states represented by numbers. */
export interface Steps<State> {
  readonly initial: number;
  /** Estimated size of the tables. */
  readonly bytes: number;
  /** Returned operations with the same class do the same thing in every state. */
  readonly classOf: Int32Array;
  /** Maps each index of `Layout.pending` to a class as in `classOf`. */
  readonly pendingClassOf: Int32Array;
  readonly classCount: number;
  /** 1 for an operation that is always legal, and whose resulting state does not depend on the previous one. */
  readonly overwrites: Uint8Array;
  /** Like `overwrites`, for each pending class. */
  readonly pendingOverwrites: Uint8Array;
  /** The state after an operation that returned. */
  next(state: number, operation: number): number;
  /** The state after a pending operation of class `kind`. */
  nextPending(state: number, kind: number): number;
  /** Null if the state is unknown, which happens only for a value stored by a compare-and-set treated as a write. */
  stateOf(state: number): State | null;
}

/** Transitions of an arbitrary model. Calls `step` every time, and puts each operation in its own class. */
export class ModelSteps<State, Input, Output> implements Steps<State> {
  readonly initial: number;
  readonly classOf: Int32Array;
  readonly pendingClassOf: Int32Array;
  readonly classCount: number;
  readonly overwrites: Uint8Array;
  readonly pendingOverwrites: Uint8Array;
  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];
  readonly #layout: Layout<Input>;
  readonly #states: States<State>;

  constructor(
    model: Model<State, Input, Output>,
    operations: readonly Operation<Input, Output>[],
    layout: Layout<Input>,
  ) {
    const count = layout.members.length;
    this.#model = model;
    this.#operations = operations;
    this.#layout = layout;
    this.#states = new States(model);
    this.initial = this.#states.numberOf(model.init);
    this.classOf = layout.members.map((_, i) => i);
    this.pendingClassOf = Int32Array.from(layout.pending, (_, kind) => count + kind);
    this.classCount = count + layout.pending.length;
    this.overwrites = new Uint8Array(count);
    this.pendingOverwrites = new Uint8Array(layout.pending.length);
  }

  get bytes(): number {
    return this.#states.bytes;
  }

  next(state: number, operation: number): number {
    const member = this.#layout.members[operation] as number;
    const { input, output } = this.#operations[member] as Operation<Input, Output>;
    return this.#numberOf(this.#model.step(this.stateOf(state), input, output));
  }

  nextPending(state: number, kind: number): number {
    const pending = this.#layout.pending[kind];
    if (!pending) return IMPOSSIBLE_STEP;
    return this.#numberOf(this.#model.step(this.stateOf(state), pending.input, undefined));
  }

  stateOf(state: number): State {
    return this.#states.stateOf(state);
  }

  #numberOf(state: State | null): number {
    return state === null ? IMPOSSIBLE_STEP : this.#states.numberOf(state);
  }
}
