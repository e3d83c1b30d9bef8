import { defineChecker, type Violation } from "../harness/checkers/define-checker.ts";
import { clockSpreadMs } from "../harness/core/faults/fault-bands.ts";
import type { History, Operation } from "../harness/core/history/history.ts";
import type { Completion } from "../harness/core/history/op.ts";
import { type Duration, millisecondsOf } from "../harness/core/time/duration.ts";
import type { Json } from "../harness/core/values/json.ts";
import type { Checker } from "../harness/core/verdicts/checker.ts";
import { withoutValues } from "../harness/core/verdicts/failure-groups.ts";
import { poll } from "./waiting.ts";
import type { RunningTest } from "./workload.ts";

/** Nothing or true if the state is correct. Otherwise false, or one message or {@link Violation} for each problem. */
export type FinalCheckResult = undefined | boolean | string | Iterable<string | Violation>;

/** Reads the system's state after all faults are healed, and checks it. */
export interface FinalCheck {
  /** The client method that returns the state. It is retried while it throws. */
  readonly request: string;
  /** Repeat the request until the check holds, for at most this long, such as `"2m"`. Default: check the first response. */
  readonly within?: Duration;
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
      const { within } = finalCheck;
      const waited =
        within === undefined
          ? ""
          : ` within ${typeof within === "number" ? `${within} s` : within}`;
      const advice = `If the system needs longer, ${waited ? "raise" : "set"} finalCheck.within.`;
      if (readsOf(history).length === 0)
        return {
          valid: "unknown",
          reason: `No final '${request}' request succeeded${waited}. ${advice}`,
        };
      const result = await checker.check(history, budget);
      if (result.valid !== false || within === undefined) return result;
      return { ...result, reason: `${result.reason}. The check did not hold${waited}. ${advice}` };
    },
  };
}

/** Repeats the final request until the check holds or `within` has passed, which clock faults extend. Completes with the last state that it saw. */
export async function awaitFinalState(
  finalCheck: FinalCheck,
  run: RunningTest,
  request: () => Promise<Completion>,
): Promise<Completion> {
  const withinMs =
    millisecondsOf("finalCheck.within", finalCheck.within ?? 0) + clockSpreadMs(run.history());
  let last: Completion = { type: "fail", error: "interrupted" };
  await poll(run, async (waitedMs) => {
    const completion = await request();
    if (completion.type === "ok" || last.type !== "ok") last = completion;
    if (waitedMs >= withinMs) return null;
    if (completion.type !== "ok") return `a response to '${finalCheck.request}'`;
    // If the check itself is broken, the checker runs into the same error and reports it.
    const problems = await problemsOf(finalCheck, completion.value ?? null, run.history()).catch(
      () => [],
    );
    return problems.length === 0 ? null : "the final check to hold";
  });
  return run.interrupt.aborted ? { type: "fail", error: "interrupted" } : last;
}

async function violationsOf(
  finalCheck: FinalCheck,
  read: Operation,
  history: History,
): Promise<readonly Violation[]> {
  const problems = await problemsOf(finalCheck, read.completion?.value ?? null, history);
  return problems.map((it) =>
    typeof it === "string"
      ? { anomaly: NAME, group: withoutValues(it), message: it, operations: [read] }
      : it,
  );
}

async function problemsOf(
  finalCheck: FinalCheck,
  state: Json,
  history: History,
): Promise<readonly (string | Violation)[]> {
  try {
    const result = (await finalCheck.check(state, history)) ?? true;
    if (result === true) return [];
    if (result === false) return ["The final check returned false"];
    return typeof result === "string" ? [result] : [...result];
  } catch (thrown) {
    // Any other error is a bug in the check, and must not be reported as a bug in the system.
    const isAssertion =
      (thrown as Error | null)?.name === "AssertionError" || "matcherResult" in Object(thrown);
    if (!isAssertion) throw thrown;
    return [(thrown as Error).message];
  }
}
