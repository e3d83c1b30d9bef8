/**
 * The sequential specification of an object: how it behaves when operations run one at a time. The checker tests a
 * concurrent history against it.
 *
 * States are immutable and never null; `step` returns a new state.
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  readonly init: State;

  /**
   * Returns the state after the operation, or null if the operation cannot have this output in `state`. If the
   * operation never returned, `output` is undefined: assume that it took effect. The checker tries the other case.
   */
  step(state: State, input: Input, output: Output | undefined): State | null;

  /** Two states must have the same key exactly when they are equal. Keys are compared like Map keys. */
  stateKey(state: State): unknown;

  /**
   * Returns the independent part of the object that the operation uses, such as a key. A history is linearizable if
   * each partition is (Herlihy and Wing 1990, theorem 1), so each one is checked separately, starting from `init`.
   */
  readonly partition?: (input: Input) => unknown;

  /** True if the operation never changes the state. The search does not branch on such operations. */
  readonly readOnly?: (input: Input, output: Output | undefined) => boolean;

  /** Inputs with equal keys have the same effect, so operations that never returned are interchangeable. */
  readonly inputKey?: (input: Input) => unknown;

  /** True if the state after the operation does not depend on the state before it. */
  readonly overwrites?: (input: Input) => boolean;

  /**
   * Returns false if this read-only operation is illegal in `state` and in every state reachable from it without an
   * overwriting operation. The search uses this to abandon dead ends early.
   */
  readonly canLeadTo?: (state: State, input: Input, output: Output | undefined) => boolean;

  /** Set this if the object is a single register. It enables the fast paths and shorter explanations. */
  readonly register?: RegisterView<Input, Output>;

  /** Set this if the object is an initially empty FIFO queue. It enables the queue fast path. */
  readonly queue?: QueueView<Input, Output>;

  /** Formats an id in explanations. For example, `(line 17)` gives `read (line 17)`. Default: the id itself. */
  readonly describeId?: (id: number) => string;

  /** Formats an operation for explanations: `write 3`, `read -> 3`. */
  describeOperation(input: Input, output: Output | undefined): string;
  describeState(state: State): string;
}

/** A register value. To use other types, map each distinct value to a number. */
export type Value = string | number | boolean | null;

/** An operation expressed as an action on a register. */
export type RegisterAction =
  | { readonly kind: "read"; readonly value: Value }
  /** Observed some value other than this one. */
  | { readonly kind: "differs"; readonly value: Value }
  | { readonly kind: "write"; readonly value: Value }
  /** Replaced `from` with `to`. */
  | { readonly kind: "cas"; readonly from: Value; readonly to: Value }
  /** The output contradicts the input in every state. */
  | { readonly kind: "impossible"; readonly why: string };

export interface RegisterView<Input, Output> {
  readonly initial: Value;
  /** For a read-only operation without an output, the action's value is ignored. */
  action(input: Input, output: Output | undefined): RegisterAction;
  describeValue(value: Value): string;
}

/** An operation expressed as an action on a queue. */
export type QueueAction =
  | { readonly kind: "enqueue"; readonly value: Value }
  | { readonly kind: "dequeue"; readonly value: Value }
  /** A dequeue that found the queue empty. */
  | { readonly kind: "empty" };

export interface QueueView<Input, Output> {
  /** For a dequeue without an output, `value` is the element that it would have taken, or null if unknown. */
  action(input: Input, output: Output | undefined): QueueAction;
  describeValue(value: Value): string;
}
