import { harnessNotes } from "../core/history/notes.ts";
import { isDriver, programKindOf } from "../core/history/programs.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import type { NotTested } from "../core/verdicts/not-tested.ts";
import type { Finding } from "../core/verdicts/verdict.ts";

const MORE_TIME = "If the programs need more time, raise `timeout` in testTemplate().";

/** Checks how the programs of a test template exited. The `invariants` checker reports their assertions. */
export function programs(): Checker {
  return {
    name: "programs",
    anomalies: {
      "nonzero-exit": "A program of the test template failed, and no fault had ended it.",
    },
    async check(history) {
      const failures = new Map<string, Finding>();
      const [started, completed] = [new Set<string>(), new Set<string>()];
      for (const {
        completion,
        invoke: { f, index },
      } of history.operations) {
        started.add(f);
        if (completion?.type === "ok") completed.add(f);
        if (completion?.type !== "fail" || failures.has(f)) continue;
        const message = `The program ${f} ${[completion.error].flat().at(-1)}`;
        failures.set(f, {
          anomaly: "nonzero-exit",
          group: f,
          message,
          ops: [index, completion.index],
        });
      }
      const unfinished = harnessNotes(history)
        .flatMap((it) => (it.note === "template" ? it.programs : []))
        .filter((name) => !completed.has(name) && !failures.has(name));
      const notTested = unfinished.map((name): NotTested => {
        const why =
          programKindOf(name) === "finally"
            ? ", because it runs only if all drivers end by themselves"
            : "";
        return {
          kind: "operation",
          message: `The program ${name} ${started.has(name) ? "never completed" : `did not run${why}`}.`,
        };
      });
      const findings = [...failures.values()];
      const reason = findings[0]?.message.split("\n")[0];
      return reason ? { valid: false, reason, findings, notTested } : { valid: true, notTested };
    },
  };
}

/** Requires that the template tested something. It is a checker of its own, so that a known failure cannot hide it. */
export function programsCompleted(): Checker {
  return {
    name: "completion",
    async check(history) {
      const { operations } = history;
      const problem = harnessNotes(history).find((it) => it.note === "problem");
      if (problem) return { valid: "unknown", reason: problem.message };
      const late = operations.find(
        ({ completion, invoke: { f } }) =>
          completion?.type === "info" && !isDriver(f) && programKindOf(f) !== "anytime",
      );
      if (late)
        return {
          valid: "unknown",
          reason: `The program ${late.invoke.f} did not complete. ${MORE_TIME}`,
        };
      if (
        operations.some(({ completion, invoke }) => completion?.type === "ok" && isDriver(invoke.f))
      )
        return { valid: true };
      return {
        valid: "unknown",
        reason: `No driver of the test template completed successfully. ${MORE_TIME}`,
      };
    },
  };
}
