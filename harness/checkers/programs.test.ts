import { expect, test } from "vitest";
import { History } from "../core/history/history.ts";
import { noteOp } from "../core/history/notes.ts";
import { programs, programsCompleted } from "./programs.ts";

/** @param outcomes by program. Null if it never started. */
function historyOf(outcomes, unchosen = []) {
  const ops = Object.entries(outcomes).flatMap(([f, outcome], process) =>
    outcome ? ["invoke", outcome].map((type) => ({ process, type, f, value: null })) : [],
  );
  const note = noteOp({ note: "template", programs: Object.keys(outcomes), unchosen });
  return new History([note, ...ops].map((it, index) => ({ ...it, index, time: index })));
}

test.each([
  [{ anytime_a: "ok" }, []],
  [{ serial_driver_a: "ok", serial_driver_b: "info", eventually_a: "ok" }, []],
  [{ serial_driver_a: "info", anytime_a: "ok" }, ["template load"]],
  [
    { serial_driver_a: "ok", anytime_a: "info", finally_a: null },
    ["program anytime_a", "program finally_a"],
  ],
])("%j has the gaps %j, which a complete run covers", async (outcomes, subjects) => {
  const { doubts, gaps = [], valid } = await programsCompleted().check(historyOf(outcomes));
  expect(gaps.map((it) => it.subject)).toEqual(subjects);
  expect([valid, doubts]).toEqual([subjects.length === 0 || "unknown", undefined]);
  const complete = historyOf({ serial_driver_a: "ok", anytime_a: "ok", finally_a: "ok" });
  expect((await programsCompleted().check(complete)).covered).toEqual(
    expect.arrayContaining(subjects),
  );
});

test("a final program that hangs is a doubt", async () => {
  const history = historyOf({ serial_driver_a: "ok", eventually_a: "info" });
  expect((await programsCompleted().check(history)).doubts).toHaveLength(1);
});

test("another seed's final program is only not tested", async () => {
  const history = historyOf({ serial_driver_a: "ok" }, ["finally_b"]);
  expect((await programsCompleted().check(history)).valid).toBe(true);
  expect((await programs().check(history)).notTested).toMatchObject([
    { subject: "program finally_b" },
  ]);
});
