import { expect, test } from "vitest";
import { History } from "../core/history/history.ts";
import { defineChecker } from "./define-checker.ts";

const hit = (process, time, index) => [
  { index, time, process, type: "invoke", f: "hit", value: null },
  { index: index + 1, time: time + 1, process, type: "ok", f: "hit", value: true },
];

const alternating = defineChecker({
  name: "alternating",
  anomalies: { "twice-in-a-row": "One client was served twice while another waited." },
  *violations({ operations }) {
    for (const [at, operation] of operations.entries()) {
      const before = operations[at - 1];
      if (before?.invoke.process !== operation.invoke.process) continue;
      const message = `client ${operation.invoke.process} was served twice`;
      yield { anomaly: "twice-in-a-row", message, operations: [before, operation] };
    }
  },
});

test("tutorial: a checker lists violations and the operations that show them", async () => {
  const good = new History([...hit(0, 0, 0), ...hit(1, 10, 2)]);
  expect(await alternating.check(good)).toEqual({ valid: true });
  const bad = new History([...hit(0, 0, 0), ...hit(1, 10, 2), ...hit(1, 20, 4), ...hit(1, 30, 6)]);
  expect(await alternating.check(bad)).toMatchObject({
    valid: false,
    reason: "client 1 was served twice (and 1 more)",
    findings: [{ anomaly: "twice-in-a-row", ops: [2, 3, 4, 5] }, { ops: [4, 5, 6, 7] }],
  });
});

test("a history in which nothing succeeded proves nothing", async () => {
  expect((await alternating.check(new History([]))).valid).toBe("unknown");
});
