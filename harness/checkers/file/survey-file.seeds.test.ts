import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { withLines } from "../../core/verdicts/render.ts";
import { withSkipped } from "../../core/verdicts/verdict.ts";
import { historyIn } from "../../history/reading/read-history.ts";
import { withoutNilReads } from "../consistency/register-history/nil-reads.ts";
import { linearizable } from "../linearizability/linearizable.ts";
import { opsFromSteps, steps } from "../linearizability/testing/random-steps.ts";
import { surveyFile } from "./survey-file.ts";

const BUDGET = { timeoutMs: 10_000, memoryMb: 100 };
const NAME = "some.file";

/** Variations in how a file is written. */
const habits = fc.record({
  hasKeysInValues: fc.boolean(),
  hasNilReads: fc.boolean(),
  initial: fc.constantFrom(0, null),
  isMadeUp: fc.boolean(),
  isTorn: fc.boolean(),
  nemesisAt: fc.constantFrom(null, 0, 3),
  speakerAt: fc.constantFrom(null, null, null, null, 2),
  timeOf: fc.constantFrom(
    (index) => index,
    (index) => 1_000_000 * (index ^ 1),
    () => undefined,
  ),
});

/** The same operations, with results from a register that applies each at its completion. */
function responded(ops, initial) {
  const values = new Map();
  return ops.map((op) => {
    const { f, key, type, value } = op;
    if (type !== "ok") return op;
    const held = values.get(key) ?? initial;
    if (f === "read") return { ...op, value: held };
    if (f === "cas" && value[0] !== held)
      return { ...op, type: "fail", error: "precondition-failed", observed: held };
    values.set(key, f === "cas" ? value[1] : value);
    return op;
  });
}

function textOf(ops, { hasKeysInValues, hasNilReads, isTorn, nemesisAt, speakerAt, timeOf }) {
  const lines = ops.map(({ index, key, value, ...op }) => {
    const found = hasNilReads && op.f === "read" && index % 5 === 0 ? null : value;
    const about = hasKeysInValues ? { value: [key, found] } : { key, value: found };
    return JSON.stringify({ ...op, ...about, time: timeOf(index) });
  });
  const remark = (process) => JSON.stringify({ process, type: "info", f: "start", value: "cut" });
  if (nemesisAt !== null) lines.splice(nemesisAt, 0, remark("nemesis"), "");
  if (speakerAt !== null) lines.splice(speakerAt, 0, remark("observer"));
  const text = lines.join("\n");
  return isTorn ? text.slice(0, -5) : text;
}

const folder = mkdtempSync(join(tmpdir(), "faultline-survey-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("the streaming passes agree with the in-memory checker or return null", async () => {
  const path = join(folder, NAME);
  const verdicts = { true: 0, false: 0 };
  await fc.assert(
    fc.asyncProperty(steps, habits, async (all, how) => {
      const text = textOf(
        how.isMadeUp ? opsFromSteps(all) : responded(opsFromSteps(all), how.initial),
        how,
      );
      writeFileSync(path, text);
      const checker = linearizable({ model: "cas-register", initial: how.initial });
      const check = (history) => checker.check(history, BUDGET);
      const found = await surveyFile({
        path,
        name: NAME,
        flags: {},
        timeoutMs: BUDGET.timeoutMs,
        initial: how.initial,
        check,
      });
      if (found === null) return;
      verdicts[found.result.valid]++;
      const history = withoutNilReads(historyIn(text, NAME), how.initial);
      const checked = withSkipped(await check(history), history.facts.setAside);
      const whole = found.result.valid ? checked : withLines(checked, history);
      const anyTime = { elapsedMs: expect.any(Number) };
      expect(found).toEqual({
        result: { ...whole, details: { ...whole.details, ...anyTime } },
        operationCount: history.operations.length,
      });
    }),
    { numRuns: 2_000 },
  );
  expect(verdicts.true).toBeGreaterThan(200);
  expect(verdicts.false).toBeGreaterThan(20);
});
