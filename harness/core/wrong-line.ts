import { UsageError } from "./errors.ts";
import { type Op, type Position, positionText } from "./op.ts";

/** The error for a line of a history that makes no sense to whoever judges it. `what` says why not, `hint` what it would understand. */
export function wrongLine(op: Position, what: string, hint: string): UsageError {
  return new UsageError(`History ${positionText(op)}: ${what}`, { hint });
}

/** The error for an operation that a checker does not have. `known` says which it has. */
export function unknownHere(invoke: Op, known: string): UsageError {
  return wrongLine(invoke, `this checker does not know '${invoke.f}'`, known);
}
