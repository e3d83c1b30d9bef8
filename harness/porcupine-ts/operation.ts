/**
 * One client call and its result.
 *
 * Times can be readings of one clock or positions in a log; only their order matters.
 */
export interface Operation<Input, Output> {
  /** Identifies the operation in explanations. */
  readonly id: number;
  readonly process?: number | string;
  readonly input: Input;
  /** Ignored if the operation never returned. */
  readonly output?: Output;
  readonly call: number;
  /** Null if the operation never returned. It may then have taken effect at any time after `call`, or not at all. */
  readonly return: number | null;
}

/** The output that the checker passes to a model: undefined if the operation never returned. */
export function outputOf<Input, Output>(operation: Operation<Input, Output>): Output | undefined {
  return operation.return === null ? undefined : operation.output;
}

/** @throws RangeError if a time is not finite, or the return precedes the call. */
export function validate({ id, call, return: end }: Operation<unknown, unknown>): void {
  if (!Number.isFinite(call))
    throw new RangeError(`Operation ${id} has call time ${call}; use a finite number`);
  if (end === null) return;
  if (!Number.isFinite(end))
    throw new RangeError(`Operation ${id} has return time ${end}; use null if it never returned`);
  if (end < call)
    throw new RangeError(`Operation ${id} returned at ${end}, before its call at ${call}`);
}
