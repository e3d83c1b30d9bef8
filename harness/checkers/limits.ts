import { createContext, Script } from "node:vm";
import { errorCodeOf } from "../core/errors.ts";
import { HeapShortage } from "../core/heap.ts";
import type { History } from "../core/history/history.ts";
import { NS_PER_MS } from "../core/ids.ts";
import { createRealClock } from "../core/time/real-clock.ts";
import type { CheckBudget, Checker } from "../core/verdicts/checker.ts";
import type { CheckerResult } from "../core/verdicts/verdict.ts";

/** A checker that watches the time itself gets this long after its timeout to report what it knows. */
const GRACE_MS = 500;
/** Interrupting needs a thread, which costs more than the polynomial checks of a history with fewer lines. */
const FEWEST_LINES_TO_INTERRUPT = 2_000;
const LONGEST_TIMEOUT_MS = 2 ** 32 - 1;

export const TIMED_OUT = "the check timed out. Raise --checker-timeout to give it more time";

/** The moment at which a timeout ends. */
export class Deadline {
  readonly #clock = createRealClock();
  readonly #timeoutMs: number;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  get leftMs(): number {
    return Math.max(0, this.#timeoutMs - this.#clock.now() / NS_PER_MS);
  }
}

/**
 * Runs a checker. The result is unknown if the heap has no room for it, or if it overruns its timeout. Only the part before its
 * first `await` can be interrupted, so a checker that awaits other checkers must call them through this function.
 */
export async function checkWithinLimits(
  checker: Checker,
  history: History,
  budget: CheckBudget,
): Promise<CheckerResult> {
  const unknown = (why: string): CheckerResult => ({
    valid: "unknown",
    reason: `The checker '${checker.name}' did not finish: ${why}`,
  });
  try {
    const check = () => checker.check(history, budget);
    const result = await interruptAfter(budget.timeoutMs + GRACE_MS, history, check);
    return result ?? unknown(`${TIMED_OUT}.`);
  } catch (thrown) {
    if (thrown instanceof HeapShortage) return unknown(`${thrown.message}. ${thrown.hint}`);
    throw thrown;
  }
}

/** The limit of the innermost {@link interruptAfter} that is running. */
let current: { readonly deadline: Deadline; readonly timeoutMs: number } | null = null;
let caller: { readonly script: Script; readonly context: { work?: unknown } } | undefined;

/**
 * Returns the result of synchronous work on a history, or null if it takes too long. V8 then stops it wherever it is and runs
 * no `finally` block, so the work may store only finished results in shared caches.
 */
export function interruptAfter<T>(timeoutMs: number, history: History, work: () => T): T | null {
  const outer = current;
  current = { deadline: new Deadline(timeoutMs), timeoutMs };
  try {
    if (history.lineCount < FEWEST_LINES_TO_INTERRUPT || timeoutMs > LONGEST_TIMEOUT_MS)
      return work();
    caller ??= { script: new Script("work()"), context: createContext({}) };
    caller.context.work = work;
    const timeout = Math.max(1, Math.ceil(timeoutMs));
    return caller.script.runInContext(caller.context, { timeout, displayErrors: false }) as T;
  } catch (thrown) {
    if (errorCodeOf(thrown) === "ERR_SCRIPT_EXECUTION_TIMEOUT") return null;
    throw thrown;
  } finally {
    current = outer;
    if (caller !== undefined) caller.context.work = null;
  }
}

/** Whether optional work, such as minimizing a counterexample, should stop so that the result is not lost to an interrupt. */
export function isShortOfTime(): boolean {
  return current !== null && current.deadline.leftMs < current.timeoutMs / 4;
}
