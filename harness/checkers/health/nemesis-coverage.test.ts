import { describe, expect, test } from "vitest";
import { FAULT_NAMES } from "../../core/faults.ts";
import { BUDGET, type Happening, historyOf } from "../testing/histories.ts";
import { countFaults, nemesisCoverage } from "./nemesis-coverage.ts";

const installed = (fault: string, atMs: number): Happening => ({
  atMs,
  nemesis: { fault, outcome: "installed" },
});
const healed = (fault: string, atMs: number): Happening => ({
  atMs,
  nemesis: { fault, outcome: "healed" },
});
const ok = (f: string, atMs: number): Happening => ({ atMs, f, endMs: atMs + 5 });

const GOOD: readonly Happening[] = [
  ok("read", 0),
  ok("write", 20),
  installed("partition", 100),
  ok("read", 110),
  ok("read", 120),
  ok("write", 130),
  healed("partition", 200),
  ok("write", 300),
];
const check = (happenings: readonly Happening[], requested = ["partition"], minimum?: number) =>
  nemesisCoverage({
    requested,
    ...(minimum === undefined ? {} : { minOkOpsPerFault: minimum }),
  }).check(historyOf(happenings), BUDGET);

test("a fault is covered if it was verified and healed, and every operation type succeeded during it", async () => {
  expect(await check(GOOD)).toEqual({
    valid: true,
    details: {
      partition: {
        planned: 1,
        installed: 1,
        verified: 1,
        healed: 1,
        skipped: 0,
        failed: 0,
        okDuring: { read: 2, write: 1 },
      },
    },
  });
});

test("operations that need all nodes may fail during a fault, if they were tried and succeeded later", async () => {
  const others = GOOD.filter((each) => !("f" in each && each.f === "read" && each.atMs > 100));
  const covered = async (reads: readonly Happening[], mayStop: readonly string[]) => {
    const options = { requested: ["partition"], mayStop: (f: string) => mayStop.includes(f) };
    return (await nemesisCoverage(options).check(historyOf([...others, ...reads]), BUDGET)).valid;
  };
  const tried: Happening = { atMs: 150, f: "read", endMs: 160, type: "fail" };
  expect(await covered([tried, ok("read", 400)], ["read"])).toBe(true);
  expect(await covered([tried, ok("read", 400)], [])).toBe("unknown");
  expect(await covered([tried, ok("read", 400)], ["write"])).toBe("unknown");
  expect(await covered([tried], ["read"])).toBe("unknown");
  expect(await covered([ok("read", 400)], ["read"])).toBe("unknown");
});

test("is valid if no fault was requested", async () => {
  expect(await check([ok("read", 0)], [])).toEqual({ valid: true, details: {} });
});

test("covers every fault type, including those whose effects outlast a restart", async () => {
  for (const fault of FAULT_NAMES) {
    const renamed = GOOD.map((each) =>
      "nemesis" in each ? { ...each, nemesis: { ...each.nemesis, fault } } : each,
    );
    expect(await check(renamed, [fault])).toMatchObject({
      valid: true,
      details: { [fault]: { planned: 1, verified: 1, healed: 1 } },
    });
  }
  const refused = { nodes: [], description: "does not start on damaged data: n1" };
  const corruption = GOOD.map((each) => {
    if (!("nemesis" in each)) return each;
    const own = each.nemesis.outcome === "healed" ? refused : {};
    return { ...each, nemesis: { ...each.nemesis, fault: "corruption", ...own } };
  });
  expect((await check(corruption, ["corruption"])).valid).toBe(true);
});

describe("the result is unknown for a run", () => {
  const reasonOf = async (...args: Parameters<typeof check>) => {
    const { valid, reason } = await check(...args);
    expect(valid).toBe("unknown");
    return reason;
  };

  test("whose fault never started", async () => {
    expect(await reasonOf(GOOD, ["partition", "kill"])).toBe(
      "The fault 'kill' was requested, but never started.",
    );
  });

  test("whose fault was only ever skipped", async () => {
    const skipped = { fault: "kill", outcome: "skipped", description: "no leader" } as const;
    expect(await reasonOf([...GOOD, { atMs: 400, nemesis: skipped }], ["kill"])).toBe(
      "The fault 'kill' was never verified to be active: skipped: no leader.",
    );
  });

  test("whose fault was claimed without evidence", async () => {
    for (const evidence of [null, {}, []]) {
      const bare = GOOD.map((each) =>
        "nemesis" in each ? { ...each, nemesis: { ...each.nemesis, evidence } } : each,
      );
      expect(await reasonOf(bare)).toBe(
        "The fault 'partition' was never verified to be active: installed: {n1} | {n2 n3}.",
      );
    }
  });

  test("with a start that failed, though others worked", async () => {
    const failed = { fault: "partition", outcome: "failed", description: "not proven" } as const;
    expect(await reasonOf([...GOOD, { atMs: 400, nemesis: failed }])).toBe(
      "Injecting 'partition' failed (line 15): not proven.",
    );
  });

  test("with a start that ended in an error instead of a record", async () => {
    const late = { atMs: 400, f: "start-partition", nemesisError: "no answer" };
    expect(await reasonOf([...GOOD, late])).toBe(
      "Injecting 'partition' failed (line 15): no answer.",
    );
    const unheardOf = { atMs: 400, f: "skew", nemesisError: "no answer" };
    expect(await reasonOf([...GOOD, unheardOf])).toBe(
      "Injecting 'skew' failed (line 15): no answer.",
    );
  });

  test("whose fault was never healed", async () => {
    expect(await reasonOf(GOOD.filter((each) => each.atMs !== 200))).toBe(
      "The fault 'partition' was never healed: {n1} | {n2 n3}.",
    );
  });

  test("in which an admin operation was never seen to complete", async () => {
    const asked = GOOD.filter((each) => each.atMs !== 200).map((each) =>
      "nemesis" in each ? { ...each, nemesis: { ...each.nemesis, fault: "hand-over" } } : each,
    );
    expect(await reasonOf(asked, ["hand-over"])).toMatch(
      /^The admin operation 'hand-over' was never seen to complete: /,
    );
  });

  test("in which one kind of operation never succeeded during the fault", async () => {
    expect(await reasonOf(GOOD.filter((each) => each.atMs !== 130))).toBe(
      "The fault 'partition' was not tested: 0 'write' operations succeeded while it was active (1 needed).",
    );
    expect(await reasonOf(GOOD, ["partition"], 2)).toBe(
      "The fault 'partition' was not tested: 1 'write' operations succeeded while it was active (2 needed).",
    );
  });

  test("in which success came only after the heal", async () => {
    const hanging = { atMs: 150, f: "write", endMs: 201 };
    expect(await reasonOf([...GOOD.filter((each) => each.atMs !== 130), hanging])).toMatch(
      /not tested: 0 'write'/,
    );
  });

  test("in which no operation was invoked until the fault was healed", async () => {
    expect(await reasonOf(GOOD.filter((each) => "nemesis" in each || each.atMs === 300))).toBe(
      "No operation was invoked before 'partition' was healed.",
    );
  });

  test("all of its gaps are listed", async () => {
    const { details } = await check(GOOD, ["partition", "kill", "pause"], 2);
    expect(details?.gaps).toEqual([
      "The fault 'kill' was requested, but never started.",
      "The fault 'pause' was requested, but never started.",
      "The fault 'partition' was not tested: 1 'write' operations succeeded while it was active (2 needed).",
    ]);
  });
});

describe("the result is still valid with", () => {
  test("a skipped start alongside a verified one, which is listed in the details", async () => {
    const skipped = { fault: "partition", outcome: "skipped", description: "no leader" } as const;
    expect(await check([...GOOD, { atMs: 50, nemesis: skipped }])).toMatchObject({
      valid: true,
      details: {
        partition: { planned: 2, verified: 1, skipped: 1 },
        troubles: [{ index: 4, fault: "partition", outcome: "skipped", description: "no leader" }],
      },
    });
  });

  test("a stop that failed, once a later one has worked", async () => {
    const failed = { fault: "partition", phase: "stop", outcome: "failed" } as const;
    expect(await check([...GOOD, { atMs: 180, nemesis: failed }])).toMatchObject({
      valid: true,
      details: { partition: { healed: 1, failed: 1 }, troubles: [{ phase: "stop" }] },
    });
  });

  test("a kind of operation that comes only when all faults are over", async () => {
    expect((await check([...GOOD, ok("drain", 400)])).valid).toBe(true);
  });

  test("a window in which nothing succeeded, if another one of the fault has it", async () => {
    const dead = [installed("partition", 400), healed("partition", 500)];
    expect((await check([...GOOD, ...dead, ok("read", 600)])).valid).toBe(true);
  });
});

test("counts each heal once, and counts concurrent faults separately", () => {
  const history = historyOf([
    installed("kill", 0),
    installed("partition", 10),
    healed("partition", 20),
    healed("partition", 30),
    { atMs: 40, nemesis: { fault: "kill", phase: "stop", outcome: "failed" } },
    healed("kill", 50),
    { atMs: 60, nemesis: { fault: "kill", outcome: "skipped" } },
    { atMs: 70, nemesis: { fault: "partition", outcome: "installed", evidence: null } },
    { atMs: 80, f: "start-kill", nemesisError: "no answer" },
  ]);
  expect(countFaults(history)).toEqual({
    kill: { planned: 3, installed: 1, verified: 1, healed: 1, skipped: 1, failed: 2 },
    partition: { planned: 2, installed: 2, verified: 1, healed: 1, skipped: 0, failed: 0 },
  });
});
