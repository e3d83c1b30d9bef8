import { expect, test } from "vitest";
import { MODEL_PROMISES } from "../../core/verdicts/consistency.ts";
import { ladderDetails } from "../../core/verdicts/ladder.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { failingRun } from "../testing/fixtures.ts";
import { violatedGuarantee } from "./violated-guarantee.ts";

const { verdict } = failingRun();
const of = (checkers: Readonly<Record<string, CheckerResult>>) =>
  violatedGuarantee({ ...verdict, checkers });

test("describes the violated consistency model", () => {
  expect(of({ stats: { valid: true }, linearizable: { valid: false } })).toEqual({
    name: "linearizable",
    promise: MODEL_PROMISES.linearizable,
  });
});

test("picks the strongest claimed model from the ladder checker", () => {
  const rung = { reason: "", proof: null, ops: [] };
  const details = ladderDetails({
    rungs: [
      { ...rung, model: "linearizable", holds: false, isClaimed: false },
      { ...rung, model: "regular", holds: false, isClaimed: true },
    ],
    strongest: [],
  });
  expect(of({ ladder: { valid: false, details } })?.name).toBe("regular");
});

test("describes other checkers' guarantees, or returns null if the reason is enough", () => {
  expect(of({ counter: { valid: false } })?.promise).toContain("counted exactly once");
  expect(of({ "list-append": { valid: false } })).toBeNull();
  expect(of({ linearizable: { valid: "unknown" } })).toBeNull();
});
