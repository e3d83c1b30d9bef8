/**
 * Fails the run if an internal invariant does not hold. For bad input, throw a {@link FaultlineError} instead.
 * @param message pass a function on hot paths, where formatting the message costs more than the check.
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (condition) return;
  throw new Error(`Invariant broken: ${typeof message === "string" ? message : message()}`);
}

/** Ends a `switch` over a closed union, so that an unhandled variant is a compile error. */
export function assertNever(value: never): never {
  throw new Error(`Invariant broken: unexpected variant ${JSON.stringify(value)}`);
}
