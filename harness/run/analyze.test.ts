import { expect, test } from "vitest";
import { parseRunFlags } from "../cli/run-flags.ts";
import { History } from "../core/history/history.ts";
import { type HarnessNote, noteOp } from "../core/history/notes.ts";
import type { Op } from "../core/history/op.ts";
import { analyze } from "./analyze.ts";
import { ALL_CAPABILITIES } from "./plan/plan.ts";
import { RUN_DEFAULTS } from "./plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "./testing/built-in.ts";

const plan = builtInPlan(
  parseRunFlags({ ...RUN_DEFAULTS, json: false, system: "raft-kv", nemesis: "none" }),
  7,
  new Date("2026-11-20T10:00:00Z"),
  ALL_CAPABILITIES,
);
const FINISHED: HarnessNote = { note: "finished", messages: { sent: 1, delivered: 1, dropped: 0 } };

type Line = Omit<Op, "index" | "time">;
const done = (f: string, value: Op["value"]): readonly Line[] => [
  { process: 0, type: "invoke", f, key: 1, value: f === "read" ? null : value },
  { process: 0, type: "ok", f, key: 1, value },
];
const GOOD = [...done("write", 1), ...done("read", 1), ...done("cas", [1, 2]), ...done("read", 2)];

function verdictOf(lines: readonly Line[], ...notes: readonly HarnessNote[]) {
  const all = [...lines, ...notes.map(noteOp)];
  return analyze(
    new History(all.map((line, index) => ({ index, time: index * 1e6, ...line }))),
    builtInCase(plan),
  );
}

test("tutorial: a valid history gives a complete verdict document", async () => {
  const verdict = await verdictOf(GOOD, FINISHED);
  expect(verdict).toMatchObject({
    schema: 1,
    valid: true,
    seed: 7,
    system: "raft-kv",
    workload: "register",
    driver: "local",
    problems: [],
    incidents: [],
    interrupted: false,
    durationMs: 8,
    ops: { total: { invoked: 4, ok: 4, fail: 0, info: 0 } },
    reproduce: "npx faultline run raft-kv --faults none --time-limit 20 --seed 7",
  });
  expect(Object.keys(verdict.checkers)).toEqual([
    "linearizable",
    "ladder",
    "staleness",
    "stats",
    "exceptions",
    "availability",
    "nemesis",
    "partition-sides",
    "nodes",
  ]);
});

test("a violation decides the verdict and its reason, even if other results are unknown", async () => {
  const exited = { note: "incident", node: "n1", kind: "exited", message: "exit code 1" } as const;
  const verdict = await verdictOf([...GOOD, ...done("read", 1)], exited, FINISHED);
  expect(verdict.valid).toBe(false);
  expect(verdict.reason).toMatch(/linearizable/);
  expect(verdict.checkers.nodes?.valid).toBe("unknown");
});

test("a history without its final note is checked, and marked as interrupted", async () => {
  const verdict = await verdictOf([
    ...GOOD,
    { process: 0, type: "invoke", f: "write", key: 1, value: 9 },
  ]);
  expect(verdict).toMatchObject({ valid: true, interrupted: true, messages: null });
});

test("an empty history is UNKNOWN", async () => {
  expect((await verdictOf([], FINISHED)).valid).toBe("unknown");
});

test("harness notes in the history appear in the verdict", async () => {
  const verdict = await verdictOf(
    GOOD,
    { note: "problem", message: "disk full" },
    { note: "interrupted" },
    FINISHED,
  );
  expect(verdict).toMatchObject({ problems: ["disk full"], interrupted: true });
});

test("a workload without a checker is UNKNOWN", async () => {
  const testCase = builtInCase(plan);
  const workload = { ...testCase.workload, checkers: () => [] };
  const history = new History(GOOD.map((line, index) => ({ index, time: index, ...line })));
  const { checkers, valid } = await analyze(history, { ...testCase, workload });
  expect([valid, checkers.workload?.valid]).toEqual(["unknown", "unknown"]);
});

test("the verdict lists a lack of faults, and final reads that never succeeded", async () => {
  const read = { process: 0, f: "read", key: 1, value: null } as const;
  const refused = [
    noteOp({ note: "final-phase" }),
    { ...read, type: "invoke" },
    { ...read, type: "fail", error: "unreachable" },
  ] as const;
  const kindsOf = async (lines: readonly Line[]) =>
    (await verdictOf(lines, FINISHED)).notTested?.map(({ kind }) => kind);
  expect(await kindsOf([...GOOD, ...refused])).toEqual(["no-faults", "final-reads"]);
  expect(await kindsOf([...GOOD, ...refused, ...done("read", 2)])).toEqual(["no-faults"]);
});

test("a default fault that the driver lacks is listed, with the way to get it", async () => {
  const flags = parseRunFlags({ ...RUN_DEFAULTS, json: false, system: "raft-kv" });
  const limited = builtInPlan(flags, 7, new Date(0), {
    ...ALL_CAPABILITIES,
    partition: "needs root",
  });
  expect(limited.optionalFaults).toEqual(limited.faults);
  expect((await analyze(new History([]), builtInCase(limited))).notTested).toContainEqual({
    kind: "fault-unavailable",
    fault: "partition",
    message: "The fault 'partition' was skipped: needs root.",
  });
});

test("a run that a broken client stopped is UNKNOWN, unless it has a violation", async () => {
  const notes = [{ note: "problem", message: "stray output" }, { note: "interrupted" }, FINISHED];
  expect((await verdictOf(GOOD, ...notes)).valid).toBe("unknown");
  expect((await verdictOf([...GOOD, ...done("read", 1)], ...notes)).valid).toBe(false);
});
