import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { History, Operation } from "../../core/history/history.ts";
import { NEMESIS, NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { shrink } from "../../hunt/independent-seeds/shrink/shrink.ts";
import { readRecording } from "../../hunt/replay/recording.ts";
import { replayable } from "../../hunt/replay/replayable.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import type { SimulatedRun } from "../../hunt/simulate.ts";
import { BASE_PLAN } from "../../hunt/testing/base-plan.ts";
import { simulateBuiltIn } from "../../run/testing/built-in.ts";

const PLAN: Plan = {
  ...BASE_PLAN,
  settings: {},
  faults: ["partition", "kill", "pause"],
  nodes: ["n1", "n2", "n3", "n4", "n5"],
  rate: 100,
  timeLimitMs: 5_000,
  recoveryMs: 1_000,
  nemesisIntervalMs: 2_000,
};

/** The client entries of a history, without their indexes, which depend on the nemesis entries. */
const clientLines = ({ ops }: History) =>
  ops.filter(({ process }) => process !== NEMESIS).map((op) => ({ ...op, index: 0 }));

describe("runs as data", () => {
  test("tutorial: replaying a run's operations and faults gives the same client history", async () => {
    const generated = await simulateBuiltIn(PLAN);
    const schedule = scheduleOf(generated.history, PLAN);
    expect(schedule.faults.length).toBeGreaterThan(2);
    const again = await simulateBuiltIn({ ...PLAN, schedule });
    const [first, second] = [clientLines(generated.history), clientLines(again.history)];
    // An operation that was invoked exactly when another completed, as final operations are, is scheduled one
    // microsecond later. From there on, times and order may differ.
    const isLate = ({ invoke }: Operation, at: number) =>
      (schedule.operations[at]?.atMs ?? 0) > invoke.time / NS_PER_MS;
    const firstLate = generated.history.operations.find(isLate)?.invoke.time ?? Infinity;
    const before = first.filter(({ time }) => time < firstLate);
    expect(before.length).toBeGreaterThan(800);
    expect(second.slice(0, before.length)).toEqual(before);
    expect(second).toHaveLength(first.length);
    expect(scheduleOf(again.history, PLAN).faults).toEqual(schedule.faults);
  });

  test("a disk stall before a crash is replayed, and the crash happens at the same time", async () => {
    const plan = { ...PLAN, faults: ["power-loss"], scenes: true };
    const crashesIn = ({ history }) =>
      history.nemesisOps
        .filter(({ value }) => value?.outcome === "installed")
        .map(({ time, value }) => ({ time, ...value.effect }));
    const generated = await simulateBuiltIn(plan);
    expect(crashesIn(generated)[0].stalledMs).toBeGreaterThan(0);
    const again = await simulateBuiltIn({ ...plan, schedule: scheduleOf(generated.history, plan) });
    expect(crashesIn(again)).toEqual(crashesIn(generated));
  });

  test("a schedule always gives the same hash, and another noise seed changes it", async () => {
    const { history } = await simulateBuiltIn(PLAN);
    const plan = { ...PLAN, schedule: scheduleOf(history, PLAN) };
    const { hash } = await simulateBuiltIn(plan);
    expect((await simulateBuiltIn(plan)).hash).toBe(hash);
    expect((await simulateBuiltIn({ ...plan, noiseSeed: 2 })).hash).not.toBe(hash);
  });

  test("a planted bug shrinks to a few faults and replays", async () => {
    const { plan, run } = await firstViolation({ ...PLAN, bugs: ["ack-before-commit"] });
    const budget = { runs: 600, events: 5_000_000 };
    const shrunk = await shrink(plan, run.fingerprint ?? "", simulateBuiltIn, budget);
    expect(shrunk.faults).toBeLessThanOrEqual(5);
    expect(shrunk.operations).toBeLessThan(run.history.operations.length / 4);
    const again = await simulateBuiltIn(shrunk.plan);
    expect(again).toMatchObject({ fingerprint: run.fingerprint, hash: shrunk.hash });
  });
});

async function firstViolation(base: Plan): Promise<{ plan: Plan; run: SimulatedRun }> {
  for (let seed = 1; seed <= 100; seed++) {
    const plan = { ...base, seed, noiseSeed: seed };
    const run = await simulateBuiltIn(plan);
    if (run.fingerprint !== null) return { plan, run };
  }
  throw new Error("no violation in 100 seeds");
}

describe("reading a recorded run", () => {
  const folderWith = (files: Readonly<Record<string, unknown>>): string => {
    const folder = mkdtempSync(join(tmpdir(), "faultline-replay-"));
    for (const [name, content] of Object.entries(files)) {
      const text = typeof content === "string" ? content : JSON.stringify(content);
      writeFileSync(join(folder, name), text);
    }
    return folder;
  };

  test("a folder gives its plan, history and recorded result", () => {
    const finding = { anomaly: "nonlinearizable", message: "no order", ops: [1] };
    const folder = folderWith({
      "plan.json": PLAN,
      "history.jsonl": "",
      "verdict.json": {
        hash: "ab",
        checkers: { linearizable: { valid: false, findings: [finding] } },
      },
    });
    const recording = readRecording(folder);
    expect(recording).toMatchObject({
      plan: PLAN,
      found: { hash: "ab", fingerprint: "linearizable/nonlinearizable" },
    });
    expect(recording.history?.ops).toEqual([]);
    expect(readRecording(join(folder, "plan.json"))).toEqual(recording);
  });

  test.each([
    ["{", /plan\.json .*JSON/],
    [{ ...PLAN, schema: 2 }, /schema.* 2\b/],
    [{ ...PLAN, noiseSeed: undefined }, /noiseSeed is missing/],
    [{ ...PLAN, rate: -3 }, /rate -3: /],
    [
      { ...PLAN, schedule: { operations: [], faults: [{ fault: "fire" }] } },
      /schedule\.faults\.0\.fault "fire": /,
    ],
  ])("an invalid plan is reported with its field and value %#", (plan, message) => {
    expect(() => readRecording(folderWith({ "plan.json": plan }))).toThrow(message);
  });

  test("a missing run or plan is reported", () => {
    expect(() => readRecording("/nowhere/at-all")).toThrow("There is no run at /nowhere/at-all");
    expect(() => readRecording(folderWith({}))).toThrow("a folder without a plan.json");
  });
});

test("on real nodes, faults that the driver cannot inject are skipped and listed", async () => {
  const plan: Plan = { ...PLAN, faults: ["kill", "power-loss"] };
  const { history } = await simulateBuiltIn(plan);
  const capabilities = { kill: null, "power-loss": "processes have no power" } as never;
  const recording = { planFile: "plan.json", plan, found: null, history };
  const { plan: tried, remarks } = replayable(recording, "local", capabilities);
  expect(tried).toMatchObject({ driver: "local", faults: ["kill"] });
  expect(new Set(tried.schedule?.faults.map(({ fault }) => fault))).toEqual(new Set(["kill"]));
  expect(tried.leftOutFaults).toEqual([{ fault: "power-loss", why: "processes have no power" }]);
  expect(remarks).toHaveLength(1);
  expect(replayable(recording, "sim", capabilities)).toEqual({ plan, remarks: [] });
});
