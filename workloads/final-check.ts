import type { Checker } from "../harness/checkers/checker.ts";
import { defineChecker, type Violation } from "../harness/checkers/define-checker.ts";
import type { History, Operation } from "../harness/core/history/history.ts";
import type { Json } from "../harness/core/values/json.ts";

/** Nothing or true if the state is correct. Otherwise false, or one message or {@link Violation} for each problem. */
export type FinalCheckResult = undefined | boolean | string | Iterable<string | Violation>;

/** Reads the system's state after all faults are healed, and checks it. */
export interface FinalCheck {
  /** The client method that returns the state. It is retried while it throws, so it can wait for a queue to drain. */
  readonly request: string;
  /** Checks what the request returned. A failed `assert` or `expect` also counts as a violation. */
  // biome-ignore lint/suspicious/noConfusingVoidType: a check that only asserts returns nothing.
  check(state: Json, history: History): FinalCheckResult | void | Promise<FinalCheckResult | void>;
}

const NAME = "final-check";

/** Applies the check to each client's final request. The result is unknown if none of them succeeded. */
export function finalChecker(finalCheck: FinalCheck): Checker {
  const { request } = finalCheck;
  const readsOf = ({ operations }: History) =>
    operations.filter(
      ({ completion, invoke }) => invoke.f === request && completion?.type === "ok",
    );
  const checker = defineChecker({
    name: NAME,
    anomalies: { [NAME]: "The state at the end of the run failed the workload's final check." },
    async violations(history) {
      // All clients usually read the same state, so report each problem once.
      const found = new Map<string, Violation>();
      for (const read of readsOf(history))
        for (const violation of await violationsOf(finalCheck, read, history)) {
          const message = JSON.stringify(violation.message);
          if (!found.has(message)) found.set(message, violation);
        }
      return found.values();
    },
  });
  return {
    ...checker,
    async check(history, budget) {
      if (readsOf(history).length === 0)
        return { valid: "unknown", reason: `No final '${request}' request succeeded.` };
      return checker.check(history, budget);
    },
  };
}

async function violationsOf(
  finalCheck: FinalCheck,
  read: Operation,
  history: History,
): Promise<readonly Violation[]> {
  const violation = (it: string | Violation): Violation =>
    typeof it === "string" ? { anomaly: NAME, message: it, operations: [read] } : it;
  try {
    const result = (await finalCheck.check(read.completion?.value ?? null, history)) ?? true;
    if (result === true) return [];
    if (result === false) return [violation("The final check returned false")];
    return typeof result === "string" ? [violation(result)] : [...result].map(violation);
  } catch (thrown) {
    // Any other error is a bug in the check, and must not be reported as a bug in the system.
    const isAssertion =
      (thrown as Error | null)?.name === "AssertionError" || "matcherResult" in Object(thrown);
    if (!isAssertion) throw thrown;
    return [violation((thrown as Error).message)];
  }
}
