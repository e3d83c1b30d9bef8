// A saved test of stepped programs states a whole plan, because fixed operations and times do not survive a rebuild.

import { isDeepStrictEqual } from "node:util";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Subject } from "../subject.ts";
import { hasFailure, planOfStepped } from "./saved-schedule.ts";
import { trySimilarRuns } from "./similar-runs.ts";
import { testText, type WrittenTest } from "./write-test.ts";

const NOT_STATED = [
  ...["system", "service", "workload", "settings", "bugs", "failedWorkload", "leftOutFaults"],
  ...["knownFailures", "startedAt", "reproduce", "versions"],
];

/**
 * Turns a failing plan into the text of a vitest test, and checks that this test fails.
 * @throws UsageError if it does not.
 */
export async function steppedTest(
  plan: Plan,
  violation: string,
  subject: Subject,
  file: string,
): Promise<WrittenTest> {
  const { bugs, settings, workload } = plan;
  const named = { workload, settings, bugs };
  const usual = new Map(Object.entries(planOfStepped({ named, plan: {} }, subject)));
  // The digests tell the test that a program has changed.
  const isStated = ([name, value]: [string, unknown]): boolean =>
    name === "stepper" ||
    (!NOT_STATED.includes(name) && !isDeepStrictEqual(value, usual.get(name)));
  const saved = { named, plan: Object.fromEntries(Object.entries(plan).filter(isStated)) };
  const { failing, runs } = await trySimilarRuns(planOfStepped(saved, subject), {
    subject,
    startsExactly: true,
    hasFailed: (verdict) => hasFailure(verdict, violation),
  });
  if (failing === null)
    throw new UsageError(`There is no test to save: none of ${runs} runs had ${violation}`, {
      hint: "Save the test before you fix the bug.",
    });
  const comment =
    "Simulates this plan, and then again with other timing, because any rebuild changes the timing.";
  const text = testText(plan, { ...named, violation, plan: saved.plan }, comment, file);
  const remark =
    "No smaller run was measured, so the test may be slow, and may miss the bug after an edit.";
  return { text, remarks: plan.failureRate ? [] : [remark] };
}
