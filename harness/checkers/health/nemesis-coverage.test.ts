import { describe, expect, test } from "vitest";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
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
const check = (
  happenings: readonly Happening[],
  requested = ["partition"],
  optional: readonly string[] = [],
) => nemesisCoverage({ requested, optional }).check(historyOf(happenings), BUDGET);

test("a fault is covered if it was verified and healed, and clients used the system during it", async () => {
  expect(await check(GOOD)).toEqual({
    valid: true,
    covered: ["fault partition", "any fault"],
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

test("a system may refuse every operation during a fault, if some were attempted and succeeded later", async () => {
  const fault = [ok("order", 0), installed("partition", 100), healed("partition", 200)];
  const refused: Happening = { atMs: 150, f: "order", endMs: 160, type: "fail" };
  const hanging: Happening = { atMs: 90, f: "order", endMs: 210, type: "info" };
  expect((await check([...fault, refused, ok("order", 400)])).valid).toBe(true);
  expect((await check([...fault, hanging, ok("order", 400)])).valid).toBe(true);
  for (const clients of [[refused], [ok("order", 400)]])
    expect(await check([...fault, ...clients])).toMatchObject({
      valid: "unknown",
      notTested: [{ kind: "no-operations", fault: "partition" }],
    });
});

test("a fault that came with the defaults may stay untested, unless no fault was tested", async () => {
  const failed = { atMs: 400, nemesis: { fault: "cpu", outcome: "failed" } } as const;
  const notTested = [{ kind: "fault-not-injected", fault: "cpu" }];
  const run = [...GOOD, failed];
  expect(await check(run, [], ["partition", "cpu"])).toMatchObject({ valid: true, notTested });
  expect(await check(run, ["partition"], ["cpu"])).toMatchObject({ valid: true, notTested });
  expect(await check(run, ["cpu"], ["partition"])).toMatchObject({ valid: "unknown", notTested });
  expect((await check(run, [], ["cpu", "kill"])).valid).toBe("unknown");
});

test("a partition is tested only if it dropped some of the system's traffic", async () => {
  const dropping = (...counts: readonly number[]) =>
    counts.flatMap((droppedTraffic, i): readonly Happening[] => [
      installed("partition", 1_000 * i),
      ok("read", 1_000 * i + 10),
      {
        atMs: 1_000 * i + 100,
        nemesis: { fault: "partition", outcome: "healed", evidence: { droppedTraffic } },
      },
    ]);
  expect((await check(dropping(0, 3))).valid).toBe(true);
  const lenient = nemesisCoverage({ requested: ["partition"], mayBeSilent: true });
  expect(await lenient.check(historyOf(dropping(0)), BUDGET)).toMatchObject({
    valid: true,
    notTested: [{ kind: "no-traffic-dropped" }],
  });
  expect(await check(dropping(0, 0))).toMatchObject({
    valid: "unknown",
    notTested: [{ kind: "no-traffic-dropped", fault: "partition" }],
  });
});

test("a missing failover is listed, and does not change the result", async () => {
  const listed = async (leader, ...successors: readonly (string | null)[]) => {
    const stops = successors.map((to) => ({
      atMs: 250,
      nemesis: { fault: "partition", outcome: "healed", failover: { from: "n1", to, afterMs: 9 } },
    }));
    const checker = nemesisCoverage({ requested: ["partition"], leadership: { leader } });
    const { notTested = [], valid } = await checker.check(historyOf([...GOOD, ...stops]), BUDGET);
    expect(valid).toBe(true);
    return notTested.map(({ kind }) => kind);
  };
  expect(await listed("reported")).toEqual(["no-failover"]);
  expect(await listed("observed", null)).toEqual(["no-failover"]);
  expect(await listed("reported", null, "n2")).toEqual([]);
  expect(await listed("observed")).toEqual([]);
  expect(await listed("unreported")).toEqual(["no-failover"]);
  expect(await listed("sole", null)).toEqual([]);
});

test("a fault injected by hand is listed if no operation ran during it", async () => {
  const byHand = [ok("read", 0), installed("pause", 100), healed("pause", 200), ok("read", 300)];
  expect(await check(byHand, [])).toMatchObject({
    valid: true,
    notTested: [{ kind: "no-operations", fault: "pause" }],
  });
});

test("a restart without an operation during the outage needs a success before it and one after it", async () => {
  const restart = [installed("kill", 100), healed("kill", 200)];
  const validOf = async (...happenings) => (await check(happenings, ["kill"])).valid;
  const failed = (atMs) => ({ ...ok("write", atMs), type: "fail" });
  expect(await validOf(ok("write", 0), ...restart, ok("read", 300))).toBe(true);
  expect(await validOf(...restart, ok("read", 300))).toBe("unknown");
  expect(await validOf(ok("write", 0), ...restart)).toBe("unknown");
  expect(await validOf(failed(0), ...restart, ok("read", 300))).toBe("unknown");
  expect(await validOf(ok("write", 0), ...restart, failed(300))).toBe("unknown");
});

test("a recover hook counts as the heal of a kill if operations succeed after it", async () => {
  const validWith = async (fault: string, type: "ok" | "fail") => {
    const after = { atMs: 300, f: "read", endMs: 305, type };
    const { ops } = historyOf([installed(fault, 100), ok("read", 110), after]);
    const hook = { time: 2e8, ...noteOp({ note: "recover-hook", why: "n1 is down" }) };
    const lines = ops.toSpliced(3, 0, hook).map((line, index) => ({ ...line, index }));
    return (await nemesisCoverage({ requested: [fault] }).check(new History(lines), BUDGET)).valid;
  };
  expect(await validWith("kill", "ok")).toBe(true);
  expect(await validWith("kill", "fail")).toBe("unknown");
  expect(await validWith("partition", "ok")).toBe("unknown");
});

describe("a run in which no fault met a working system", () => {
  const refused = (atMs): Happening => ({ ...ok("write", atMs), type: "fail" });
  const kill = (atMs) => [installed("kill", atMs), refused(atMs + 10), healed("kill", atMs + 100)];
  const early = [refused(0), ...kill(100), ...kill(300), ok("write", 500)];

  test.each([
    ["nothing succeeded before the last heal", early],
    ["only reads did", [ok("read", 50), ...early]],
    [
      "a request from before the faults succeeded after them",
      [{ ...ok("write", 0), endMs: 450 }, ...early],
    ],
  ])("is unknown and covers no fault if %s", async (_, happenings) => {
    const result = await check(happenings, ["kill"]);
    expect(result).toMatchObject({ valid: "unknown", gaps: [{ subject: "any fault" }] });
    expect(result.covered).toBeUndefined();
  });

  test("is valid with one more fault, or with a success during a fault", async () => {
    expect((await check([...early, ...kill(600), ok("write", 800)], ["kill"])).valid).toBe(true);
    expect((await check([...early, ok("write", 350)], ["kill"])).valid).toBe(true);
  });

  test("is valid if a program that ran during the faults succeeded later", async () => {
    const history = historyOf([{ ...ok("driver", 0), endMs: 450 }, ...early]);
    const checker = nemesisCoverage({ requested: ["kill"], runsPrograms: true });
    expect((await checker.check(history, BUDGET)).valid).toBe(true);
  });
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

  test("whose fault was never healed", async () => {
    expect(await reasonOf(GOOD.filter((each) => each.atMs !== 200))).toBe(
      "The fault 'partition' was never healed: {n1} | {n2 n3}.",
    );
  });

  test("whose node did not start again", async () => {
    const evidence = { n1: { readyMs: 1 }, n2: { error: "n2 did not start: it exited.\nIts log" } };
    const heal = { fault: "partition", phase: "stop", outcome: "failed", evidence } as const;
    const run = GOOD.map((each) => (each.atMs === 200 ? { atMs: 200, nemesis: heal } : each));
    expect(await reasonOf(run)).toContain("n2 did not start: it exited. See nodes/n2/stderr.log.");
  });

  test("whose node failed its first start after a crash point, unless another fault may be the cause", async () => {
    const error =
      "n1 did not start: it exited with status 1.\nIts last output:\n  error: empty table";
    const own = (atMs, phase, outcome, evidence = { n1: { state: "down" } }) => ({
      atMs,
      nemesis: { fault: "crash-point", phase, outcome, nodes: ["n1"], evidence },
    });
    const run = (...others) => [
      ...[ok("write", 20), ...others, own(100, "start", "installed"), ok("read", 110)],
      own(150, "stop", "failed", { n1: { error, how: "exited with status 1" } }),
      ...[own(200, "stop", "healed"), ok("write", 300)],
    ];
    expect((await check(run(), ["crash-point"])).doubts).toMatchObject([
      {
        name: "nodes/no-restart: error: empty table",
        reason: expect.stringContaining("A later start worked"),
      },
    ]);
    const looping = run().with(-2, own(200, "stop", "healed", { n1: { notYet: "it exited" } }));
    const reasonAfter = async (...more) =>
      (await check([...looping, ...more], ["crash-point"])).doubts[0].reason;
    expect(await reasonAfter()).toContain("No later start");
    expect(await reasonAfter({ ...ok("read", 400), node: "n1" })).toContain("A later start worked");
    const withPause = run(installed("pause", 50), healed("pause", 60));
    expect(await check(withPause, ["crash-point"])).toMatchObject({ valid: true });
  });

  test("in which an admin operation was never seen to complete", async () => {
    const asked = GOOD.filter((each) => each.atMs !== 200).map((each) =>
      "nemesis" in each ? { ...each, nemesis: { ...each.nemesis, fault: "hand-over" } } : each,
    );
    expect(await reasonOf(asked, ["hand-over"])).toMatch(
      /^The admin operation 'leader-transfer' was never seen to complete: /,
    );
  });

  test("in which no operation was invoked until the fault was healed", async () => {
    expect(await reasonOf(GOOD.filter((each) => "nemesis" in each || each.atMs === 300))).toBe(
      "No operation was attempted while the fault 'partition' was active.",
    );
  });

  test("all of its gaps are listed", async () => {
    const { details } = await check(GOOD, ["partition", "kill", "pause"]);
    expect(details?.gaps).toEqual([
      "The fault 'kill' was requested, but never started.",
      "The fault 'pause' was requested, but never started.",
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

  test("a start that failed or ended in an error while others worked, which is listed as not tested", async () => {
    const failed = { fault: "partition", outcome: "failed", description: "no answer" } as const;
    const late = { atMs: 400, f: "start-partition", nemesisError: "no answer" };
    const message = "1 of 2 injections of 'partition' had no verified effect (line 15: no answer).";
    for (const start of [{ atMs: 400, nemesis: failed }, late])
      expect(await check([...GOOD, start])).toMatchObject({
        valid: true,
        notTested: [{ kind: "injection-failed", fault: "partition", message }],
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
