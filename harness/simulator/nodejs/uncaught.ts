import { inspect } from "node:util";
import { errorCodeOf } from "../../core/errors.ts";
import type { Uncaught } from "../engine/incarnation.ts";
import { hidden } from "./internals.ts";

const EMITTED = /\nEmitted 'error' event(?: on (.*) instance)? at:\n.*/s;

/** Says how an error went unhandled. `printed` is the last output of the process. */
export function explainUncaught(
  thrown: unknown,
  promise: object | undefined,
): Uncaught & { readonly printed: string } {
  const text = inspect(thrown);
  const isError = thrown instanceof Error;
  // Before an emitter throws the error of an event without listeners, it attaches a function that adds its own stack.
  const enhance = isError
    ? hidden<() => string>(thrown, "kEnhanceStackBeforeInspector")
    : undefined;
  const [emitted = "", emitter] = EMITTED.exec(enhance?.() ?? "") ?? [];
  const isEvent = emitted !== "" || (isError && errorCodeOf(thrown) === "ERR_UNHANDLED_ERROR");
  const event = `an 'error' event without a listener${emitter ? ` on ${emitter}` : ""}`;
  const [firstLine = ""] = (isError ? `${thrown.name}: ${thrown.message}` : text).split("\n");
  return {
    how: isEvent ? event : promise ? "an unhandled rejection" : "an uncaught exception",
    error: firstLine,
    stack: `${emitted}\n${text}`,
    promise: isEvent ? undefined : promise,
    printed: `${text}${emitted}\n`,
  };
}
