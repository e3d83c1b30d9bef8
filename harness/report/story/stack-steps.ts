import type { ProgramStacks, ThreadGroup } from "../../core/history/trace.ts";
import { countOf } from "../../core/text/numbers.ts";
import type { RunData } from "../run-data.ts";
import { stepAt } from "./history-steps.ts";
import type { Step } from "./step.ts";

const MAX_STEPS = 4;

/** Where the threads of stuck nodes wait for a lock, or else where most of them wait in the program's own code. */
export function stackSteps({ history, messages }: RunData): readonly Step[] {
  const all = messages?.stacks ?? [];
  const hasLocks = all.some(({ groups }) => groups.some((it) => it.waitsForLock));
  const steps = all.flatMap((stacks) => {
    const { groups, node, problem, program } = stacks;
    const step = (text: string) => stepAt(history.endNs, node, text, "crash");
    if (problem) return step(`no stacks of ${program}. ${problem}`);
    const own = groups.filter((it) => ownCallOf(it)).sort((a, b) => b.count - a.count);
    return (hasLocks ? own.filter((it) => it.waitsForLock) : own.slice(0, 1)).map((group) => {
      const stack = group.calls.filter(({ file, isInPackage }) => file !== "" && !isInPackage);
      return { ...step(groupText(group, stacks)), frames: stack.slice(0, 1), stack };
    });
  });
  return steps.slice(0, MAX_STEPS);
}

/** The innermost call that is not a library's. */
export function ownCallOf({ calls }: ThreadGroup) {
  return calls.find((it) => !it.isInPackage);
}

/** Such as `3 goroutines wait for a lock in main.(*api).command`. */
export function groupText(group: ThreadGroup, { unit }: ProgramStacks): string {
  const { calls, count, state, waitsForLock } = group;
  const verb = count === 1 ? "waits" : "wait";
  const how = waitsForLock ? " for a lock" : state && ` (${state})`;
  const call = ownCallOf(group) ?? calls[0];
  return `${countOf(count, unit)} ${verb}${how} in ${call?.name ?? "unknown code"}`;
}
