import { causeIn, isStackFrame, nameableText, outputIn } from "../../core/history/crash-cause.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";
import type { Doubt } from "../../core/verdicts/verdict.ts";
import { oldExitCause } from "./old-exit-cause.ts";

/**
 * Names the exit or the failed start of a real node, in any language, by the line of its output that best explains it.
 * @param message how the node ended, and then the end of its output, indented.
 * @param logged the crash that the node logged, which a long stack trace may have pushed out of that output.
 */
export function exitName(
  anomaly: "exit" | "no-restart",
  message: string,
  logged: readonly string[] = [],
): Pick<Doubt, "name" | "oldName"> {
  const [how = ""] = message.split("\n");
  const output = outputIn(message);
  // The last line before a signal is about something else.
  const last = /\bSIG[A-Z]+/.test(how) ? undefined : output.findLast((it) => !isStackFrame(it));
  const cause = causeIn([...logged, ...output]) ?? (last && nameableText(last));
  const group = cause
    ? groupOfCause(cause)
    : (/SIG[A-Z]+|status \d+/.exec(how)?.[0] ?? "no output");
  const name = `nodes/${anomaly}: ${group}`;
  const old = oldExitCause(output.slice(output.lastIndexOf("[...]") + 1));
  // A name that came from a stack frame said nothing about the failure.
  const isMeaningful = old && !output.some((it) => it.trim() === old.line && isStackFrame(it));
  const oldName = isMeaningful ? `nodes/${anomaly}: ${withoutValues(old.text)}` : name;
  return { name, ...(oldName !== name && { oldName }) };
}

/** Brackets often hold the error itself, so only the values in them are removed. */
export function groupOfCause(cause: string): string {
  return withoutValues(cause.replaceAll(/[[\]{}]/g, ""));
}
