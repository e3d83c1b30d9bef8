import { UsageError } from "../errors.ts";
import { type Op, type Position, positionText } from "./op.ts";

/** The error for a history line that a checker cannot interpret. `hint` describes the expected form. */
export function wrongLine(op: Position, what: string, hint: string): UsageError {
  return new UsageError(`History ${positionText(op)}: ${what}`, { hint });
}

/** The error for an operation that a checker does not support. `known` lists the supported ones. */
export function unknownHere(invoke: Op, known: string): UsageError {
  return wrongLine(invoke, `this checker does not know '${invoke.f}'`, known);
}
