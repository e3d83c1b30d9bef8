import type { History } from "../core/history/history.ts";
import { harnessNotes } from "../core/history/notes.ts";
import { isDriver, isFinal, loadPrograms, programKindOf } from "../core/history/programs.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import type { NotTested } from "../core/verdicts/not-tested.ts";
import { type Finding, withDoubts } from "../core/verdicts/verdict.ts";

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
      for (const {
        completion,
        invoke: { f, index },
      } of history.operations) {
        if (completion?.type !== "fail" || failures.has(f)) continue;
        const message = `The program ${f} ${[completion.error].flat().at(-1)}`;
        failures.set(f, {
          anomaly: "nonzero-exit",
          group: f,
          message,
          ops: [index, completion.index],
        });
      }
      const { unchosen, unfinished } = progressIn(history);
      const others = unchosen.map((name) => ({
        name,
        reason: `The program ${name} did not run, because each seed has only one final program.`,
      }));
      const notTested = [...unfinished, ...others].map(
        ({ name, reason }): NotTested => ({
          kind: "operation",
          subject: subjectOf(name),
          message: reason,
        }),
      );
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
      const { completed, due, unfinished } = progressIn(history);
      const problems = harnessNotes(history).flatMap((it) =>
        it.note === "problem" ? it.message : [],
      );
      // These programs run without faults, so one that hangs may mean that the system is down.
      const late = operations
        .filter(
          ({ completion, invoke: { f } }) =>
            completion?.type === "info" && (isFinal(f) || programKindOf(f) === "first"),
        )
        .map(({ invoke }) => `The program ${invoke.f} did not complete. ${MORE_TIME}`);
      const load = loadPrograms(due);
      const hadLoad = operations.some(
        ({ completion, invoke }) => completion?.type === "ok" && load.includes(invoke.f),
      );
      const noLoad = {
        subject: "template load",
        reason: `No ${load.every(isDriver) ? "driver" : "anytime_ program"} of the test template completed successfully. ${MORE_TIME}`,
      };
      const unchecked = unfinished
        .filter(({ name }) => !isDriver(name))
        .map(({ name, reason }) => ({
          subject: subjectOf(name),
          reason: `${reason} ${MORE_TIME}`,
        }));
      return withDoubts(
        {
          valid: true,
          covered: [...completed.map(subjectOf), ...(hadLoad ? [noLoad.subject] : [])],
        },
        [...problems, ...late].map((reason) => ({ reason })),
        hadLoad ? unchecked : [noLoad, ...unchecked],
      );
    },
  };
}

/** A program has completed if it ended by itself at least once, with any exit status. */
function progressIn(history: History) {
  const { programs: due = [], unchosen = [] } =
    harnessNotes(history).find((it) => it.note === "template") ?? {};
  const executionsOf = (name: string) =>
    history.operations.filter(({ invoke }) => invoke.f === name);
  const completed = due.filter((name) =>
    executionsOf(name).some(({ completion }) => completion && completion.type !== "info"),
  );
  const unfinished = due
    .filter((name) => !completed.includes(name))
    .map((name) => {
      const why =
        programKindOf(name) === "finally"
          ? ", because it runs only if all other programs end by themselves"
          : "";
      const what = executionsOf(name).length > 0 ? "never completed" : `did not run${why}`;
      return { name, reason: `The program ${name} ${what}.` };
    });
  return { completed, due, unchosen, unfinished };
}

function subjectOf(name: string): string {
  return `program ${name}`;
}
