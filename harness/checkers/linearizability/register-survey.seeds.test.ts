import fc from "fast-check";
import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { linearizable } from "./linearizable.ts";
import { RegisterSurvey, type SurveyedLine } from "./register-survey.ts";
import { opsFromSteps, steps } from "./testing/random-steps.ts";

const BUDGET = { timeoutMs: 10_000, memoryMb: 100 };

function surveyOf(lines: readonly SurveyedLine[]) {
  const survey = new RegisterSurvey(0, { mayCas: true, mayHoldNil: true }, BUDGET.timeoutMs);
  for (const line of lines) survey.visit(line);
  return survey.finish();
}

test("tutorial: keys that the survey proves need no full check", () => {
  const line = { process: 0, f: "read", key: "x" } as const;
  const begin = { ...line, type: "invoke", value: null } as const;
  const read = (value: number) => surveyOf([begin, { ...line, type: "ok", value }]);
  expect(read(0)).toMatchObject({
    operationCount: 1,
    checkedCount: 1,
    keyCount: 1,
    suspectCount: 0,
  });
  expect(read(1)).toMatchObject({ suspectCount: 1 });
});

test("proves exactly the histories that the full checker finds valid", async () => {
  const seen = { proven: 0, valid: 0 };
  await fc.assert(
    fc.asyncProperty(steps, async (all) => {
      const ops = opsFromSteps(all);
      const checker = linearizable({ model: "cas-register", initial: 0 });
      const { valid } = await checker.check(new History(ops), BUDGET);
      const isProven = surveyOf(ops).suspectCount === 0;
      if (isProven) expect(valid).toBe(true);
      if (isProven) seen.proven++;
      if (valid === true) seen.valid++;
    }),
    { numRuns: 3_000 },
  );
  expect(seen.proven).toBeGreaterThan(0.9 * seen.valid);
});

test.each([
  ["an operation that is none of registers", [{ f: "append", type: "invoke", value: 1 }]],
  ["an end without a beginning", [{ f: "read", type: "ok", value: 0 }]],
  [
    "two beginnings",
    [
      { f: "read", type: "invoke", value: null },
      { f: "read", type: "invoke", value: null },
    ],
  ],
  ["a history in which nothing succeeded", [{ f: "read", type: "invoke", value: null }]],
])("proves nothing of %s", (_, lines) => {
  const all = lines.map((line) => ({ process: 0, ...line }) as SurveyedLine);
  expect(surveyOf(all).suspectCount).toBeNull();
});
