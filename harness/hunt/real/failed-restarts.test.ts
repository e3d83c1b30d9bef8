import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { failedRestarts } from "./failed-restarts.ts";

const heal = (fault, outcome, seen) => ({
  ...{ fault, outcome, phase: "stop", target: "one", description: "" },
  nodes: outcome === "healed" ? ["n2"] : [],
  evidence: { n2: seen },
});
const AUDIT = { note: "audit", node: "n2", ranges: [], error: "failed" };

function failuresAfter(values) {
  const ops = values.map((value, index) => {
    return { index, time: index, process: "nemesis", type: "info", f: value.note ?? "heal", value };
  });
  const nodeLogs = [{ node: "n2", tail: "the lock file exists\n  at main" }];
  return failedRestarts({ history: new History(ops), nodeLogs });
}

test.each([
  ["after the fault kill", heal("kill", "failed", {})],
  ["after the fault disk-error", heal("disk-error", "failed", { restart: {} })],
  ["for the audit", { ...AUDIT, isDown: true }],
])("shows the log of a node that did not start %s", (when, value) => {
  expect(failuresAfter([value])).toMatchObject([
    { reason: `n2 did not start again ${when}.`, storyLines: ["  n2  log: the lock file exists"] },
  ]);
});

test("ignores a node that started at the second attempt, and failures without a restart", () => {
  const retried = [heal("kill", "failed", {}), heal("kill", "healed", {})];
  expect(failuresAfter([...retried, heal("packet", "failed", {}), AUDIT])).toEqual([]);
});
