import { assertNever } from "../core/assert.ts";
import { HarnessError } from "../core/errors.ts";
import type { Context, GeneratedOp } from "./generator.ts";

/**
 * Checks that an offer can be taken in `context`.
 * @throws HarnessError describing the offer and its problem, which is a bug in the generator.
 */
export function validateOffer(op: GeneratedOp, context: Context): void {
  const problem = threadProblem(op, context) ?? timeProblem(op, context) ?? contentProblem(op);
  if (problem === null) return;
  throw new HarnessError(`The generator offered ${describe(op)}, ${problem.what}`, {
    hint: problem.hint,
  });
}

interface Problem {
  readonly what: string;
  readonly hint: string;
}

function threadProblem(op: GeneratedOp, context: Context): Problem | null {
  if (context.isFree(op.thread)) return null;
  if (context.view.has(op.thread))
    return {
      what: "but that thread is busy with another operation",
      hint: "Offer operations only to context.freeThreads, or use context.pickFree().",
    };
  return {
    what: `but there is no such thread`,
    hint: `The threads of this run are: ${context.threads.join(", ")}.`,
  };
}

function timeProblem(op: GeneratedOp, context: Context): Problem | null {
  if (!Number.isSafeInteger(op.time))
    return {
      what: "whose time is not an integer number of nanoseconds",
      hint: "Round durations before adding them to context.time.",
    };
  if (op.time >= context.time) return null;
  return {
    what: `which is ${context.time - op.time} ns in the past`,
    hint: "An operation must start at context.time or later.",
  };
}

function contentProblem(op: GeneratedOp): Problem | null {
  switch (op.kind) {
    case "invoke":
      if (typeof op.f !== "string" || op.f === "")
        return { what: "which has no name", hint: "Set `f` to the name of the operation." };
      if (isJsonAtTop(op.value) && (op.key === undefined || isJsonAtTop(op.key))) return null;
      return {
        what: "whose key or value cannot be written as JSON",
        hint: "Use null, booleans, finite numbers, strings, arrays and plain objects.",
      };
    case "sleep":
      if (Number.isSafeInteger(op.durationNs) && op.durationNs >= 0) return null;
      return {
        what: `whose duration of ${op.durationNs} ns is not a non-negative integer`,
        hint: "Round durations before putting them into a sleep.",
      };
    case "log":
      if (typeof op.message === "string") return null;
      return { what: "without a message", hint: "Set `message` to a string." };
    default:
      return assertNever(op);
  }
}

/** Checks only the top level, because this runs for every operation. */
function isJsonAtTop(value: unknown): boolean {
  switch (typeof value) {
    case "number":
      return Number.isFinite(value);
    case "object":
    case "string":
    case "boolean":
      return true;
    default:
      return false;
  }
}

function describe(op: GeneratedOp): string {
  const name = op.kind === "invoke" ? `'${op.f}'` : `a ${op.kind}`;
  return `${name} to thread ${op.thread} at ${op.time} ns`;
}
