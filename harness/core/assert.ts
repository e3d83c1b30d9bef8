/**
 * Fails the run if an internal invariant does not hold. For bad input, throw a {@link FaultlineError} instead.
 * @param message pass a function on hot paths, where formatting the message costs more than the check.
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (condition) return;
  throw internalError(
    new Error(`Invariant broken: ${typeof message === "string" ? message : message()}`),
  );
}

/** Ends a `switch` over a closed union, so that an unhandled variant is a compile error. */
export function assertNever(value: never): never {
  throw internalError(new Error(`Invariant broken: unexpected variant ${JSON.stringify(value)}`));
}

/** A subclass or a property would change how a built-in node prints the error. */
const internalErrors = new WeakSet<Error>();

/** Marks an error as Faultline's own, so that it is not taken for a crash of the simulated program that was running. */
export function internalError(error: Error): Error {
  internalErrors.add(error);
  return error;
}

export function isInternalError(thrown: unknown): boolean {
  return thrown instanceof Error && internalErrors.has(thrown);
}
