import { describe, expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
import { historyIn } from "../../history/reading/read-history.ts";
import { BUDGET, type Happening, historyOf } from "../testing/histories.ts";
import { availability } from "./availability.ts";

const installed = (fault: string, atMs: number): Happening => ({
  atMs,
  nemesis: { fault, outcome: "installed" },
});
const healed = (fault: string, atMs: number): Happening => ({
  atMs,
  nemesis: { fault, outcome: "healed" },
});
const op = (f: string, atMs: number, endMs: number, type: "ok" | "fail" | "info" = "ok") => ({
  atMs,
  f,
  endMs,
  type,
});
const check = (happenings: readonly Happening[], options?: { requireRecovery: boolean }) =>
  availability(options).check(historyOf(happenings), BUDGET);

test("reports the success rate, the longest outage and the recovery time", async () => {
  const result = await check([
    op("write", 0, 10),
    installed("partition", 500),
    op("read", 600, 610),
    op("write", 700, 1_700, "info"),
    op("write", 1_800, 1_900, "fail"),
    healed("partition", 2_000),
    op("read", 2_010, 2_020),
    op("write", 2_100, 2_150),
  ]);
  expect(result).toEqual({
    valid: true,
    details: {
      okShare: 0.6667,
      longestOutageMs: 1_450,
      longestOutageFromMs: 700,
      recoveryMedianMs: 150,
      recoveryMaxMs: 150,
      healsMeasured: 1,
      byF: {
        write: {
          longestOutageMs: 1_450,
          longestOutageFromMs: 700,
          recoveryMedianMs: 150,
          recoveryMaxMs: 150,
          healsMeasured: 1,
        },
        read: {
          longestOutageMs: 10,
          longestOutageFromMs: 600,
          recoveryMedianMs: 10,
          recoveryMaxMs: 10,
          healsMeasured: 1,
        },
      },
      served: { fromMs: 0, intervalSeconds: 1, ok: [2, 0, 2], ended: [2, 2, 2] },
    },
  });
});

test("a history without operations has no share, no outage and nothing to recover", async () => {
  expect(await check([])).toEqual({
    valid: true,
    details: {
      okShare: null,
      longestOutageMs: 0,
      served: { fromMs: 0, intervalSeconds: 1, ok: [0], ended: [0] },
    },
  });
});

describe("the longest outage", () => {
  const outage = async (happenings: readonly Happening[]) => {
    const { longestOutageMs, longestOutageFromMs } = (await check(happenings)).details ?? {};
    return [longestOutageFromMs, longestOutageMs];
  };

  test("starts at the last success if a request was pending then", async () => {
    expect(await outage([op("read", 0, 900), op("read", 50, 100), op("read", 950, 960)])).toEqual([
      100, 800,
    ]);
  });

  test("starts at the next request if none was pending", async () => {
    expect(await outage([op("read", 0, 10), op("read", 500, 700)])).toEqual([500, 200]);
  });

  test("continues through failures, and to the end of the history", async () => {
    const failures = [100, 300, 500, 700].map((atMs) => op("read", atMs, atMs + 50, "fail"));
    expect(await outage([op("read", 0, 10), ...failures])).toEqual([100, 650]);
    expect(await outage([op("read", 0, 10), ...failures, op("read", 800, 820)])).toEqual([
      100, 720,
    ]);
  });

  test("ends when clients send no request for more than a second", async () => {
    expect(
      await outage([op("read", 0, 10), op("read", 100, 200, "fail"), op("read", 9_000, 9_010)]),
    ).toEqual([100, 100]);
  });

  test("goes on as long as one client waits", async () => {
    expect(await outage([op("read", 0, 10), op("read", 100, 8_000, "info")])).toEqual([100, 7_900]);
  });

  test("includes a time in which all nodes were down and no client sent a request", async () => {
    const kill = (node: string, atMs: number) => ({
      atMs,
      nemesis: { fault: "kill", nodes: [node] },
    });
    const run = [
      kill("n1", 100),
      kill("n2", 1_000),
      healed("kill", 9_000),
      op("read", 9_100, 9_109),
    ];
    const outageOf = async (nodes: readonly string[]) =>
      (await availability({ nodes }).check(historyOf(run), BUDGET)).details?.longestOutageMs;
    expect(await outageOf(["n1", "n2"])).toBe(8_000);
    expect(await outageOf(["n1", "n2", "n3"])).toBe(9);
  });

  test("goes on while the database is down, although the clients have stopped", async () => {
    const roles = { db: ["db1"], api: ["api1"] };
    const outageOf = async (...rest: readonly Happening[]) => {
      const run = [{ atMs: 1_000, nemesis: { fault: "kill", nodes: ["db1"] } }, ...rest];
      const checker = availability({ nodes: ["db1", "api1"], roles });
      return (await checker.check(historyOf(run), BUDGET)).details?.longestOutageMs;
    };
    const [failed, back] = [op("read", 1_100, 4_230, "fail"), healed("kill", 71_100)];
    expect(await outageOf(failed, back)).toBe(70_000);
    expect(await outageOf(failed, back, op("read", 90_000, 90_010))).toBe(70_000);
    expect(await outageOf(failed, op("read", 30_000, 30_100), back)).toBe(29_000);
    // The API does not need this database.
    expect(await outageOf(op("read", 1_100, 1_110), back)).toBe(10);
  });

  test("excludes startup time before the first fault", async () => {
    const happenings = [
      op("read", 0, 3_000),
      installed("kill", 4_000),
      op("read", 4_100, 4_300),
      healed("kill", 4_400),
      op("read", 4_500, 4_501),
    ];
    expect(await outage(happenings)).toEqual([4_100, 200]);
    expect(await outage(happenings.filter((each) => !("nemesis" in each)))).toEqual([0, 3_000]);
  });
});

describe("recovery", () => {
  const figures = async (happenings: readonly Happening[]) => {
    const { recoveryMedianMs, recoveryMaxMs, healsMeasured, healsWithReadsOnly } =
      (await check(happenings)).details ?? {};
    return { recoveryMedianMs, recoveryMaxMs, healsMeasured, healsWithReadsOnly };
  };
  const round = (atMs: number, recoveryMs: number): readonly Happening[] => [
    installed("kill", atMs),
    healed("kill", atMs + 100),
    op("write", atMs + 101, atMs + 100 + recoveryMs),
  ];

  test("is measured after every heal: median and maximum", async () => {
    const three = [...round(0, 40), ...round(1_000, 10), ...round(2_000, 600)];
    expect(await figures(three)).toMatchObject({
      recoveryMedianMs: 40,
      recoveryMaxMs: 600,
      healsMeasured: 3,
    });
    expect(await figures([...three, ...round(3_000, 60)])).toMatchObject({ recoveryMedianMs: 50 });
  });

  test("a heal that leaves another fault active is not measured", async () => {
    const overlapping = [
      installed("kill", 0),
      installed("partition", 10),
      healed("partition", 20),
      healed("kill", 500),
      op("write", 510, 530),
    ];
    expect(await figures(overlapping)).toMatchObject({ recoveryMaxMs: 30, healsMeasured: 1 });
  });

  test("ignores a heal when no fault was active", async () => {
    expect(
      await figures([...round(0, 20), healed("kill", 900), op("write", 901, 950)]),
    ).toMatchObject({ recoveryMaxMs: 20, healsMeasured: 1 });
  });

  test("needs a write where there are writes, else any success", async () => {
    const reads = [installed("kill", 0), healed("kill", 100), op("read", 110, 120)];
    expect(await figures(reads)).toMatchObject({ recoveryMaxMs: 20 });
    expect(await figures([...reads, op("cas", 130, 140)])).toMatchObject({ recoveryMaxMs: 40 });
    expect(await figures([...reads, op("cas", 130, 140, "info")])).toEqual({
      recoveryMedianMs: undefined,
      recoveryMaxMs: undefined,
      healsMeasured: undefined,
      healsWithReadsOnly: 1,
    });
  });
});

describe("a system that never recovered", () => {
  const dead = [
    op("write", 0, 10),
    installed("kill", 100),
    healed("kill", 200),
    op("write", 300, 400, "fail"),
    op("read", 500, 600, "info"),
  ];

  test("is not reported before clients have tried for the full wait", async () => {
    const { details, valid } = await check(dead);
    expect([valid, details.didNotRecover]).toEqual(["unknown", undefined]);
  });

  test.each([
    ["precondition-failed", true],
    [["rejected", "sold out"], true],
    [["unavailable", "sold out"], "unknown"],
    // As earlier releases wrote them.
    [["temporarily-unavailable", "POST /buy: 409 sold out"], true],
    [["temporarily-unavailable", "POST /buy: 429 slow down"], "unknown"],
    [["temporarily-unavailable", "POST /buy: connect ECONNREFUSED"], "unknown"],
  ])("with %j as its only response, the result is %s", async (error, valid) => {
    const { ops } = historyOf([...dead.slice(0, 3), { ...op("write", 300, 400, "fail"), error }]);
    const history = historyIn(ops.map((it) => JSON.stringify(it)).join("\n"), "history.jsonl");
    expect((await availability().check(history, BUDGET)).valid).toBe(valid);
  });

  test("makes the run unknown", async () => {
    const result = await check([...dead, op("write", 16_000, 16_200, "fail")]);
    expect(result).toMatchObject({
      valid: "unknown",
      reason:
        "The system did not recover: no operation succeeded in the 16.0 s after the last heal (line 4: {n1} | {n2 n3}).",
      details: { didNotRecover: ["write", "read"] },
    });
    expect(result.findings).toBeUndefined();
  });

  test("is a violation where recovery is required", async () => {
    expect(await check(dead, { requireRecovery: true })).toMatchObject({
      valid: false,
      findings: [{ anomaly: "no-recovery", ops: [3] }],
    });
  });

  test("is valid if too many nodes are permanently corrupted", async () => {
    const { ops } = historyOf(dead);
    const note = noteOp({ note: "liveness-not-owed", damaged: ["n1", "n2"] });
    const history = new History([...ops, { index: ops.length, time: 1e9, ...note }]);
    expect(await availability().check(history, BUDGET)).toMatchObject({
      valid: true,
      details: { progressNotOwed: ["n1", "n2"] },
    });
  });

  test("excludes a system that recovered late, got no requests, or was healed again", async () => {
    const required = { requireRecovery: true };
    expect(await check([...dead, op("read", 700, 710)], required)).toMatchObject({ valid: true });
    expect(await check(dead.slice(0, 3), required)).toMatchObject({ valid: true });
    const again = [installed("kill", 700), healed("kill", 800), op("write", 900, 910)];
    expect(await check([...dead, ...again], required)).toMatchObject({ valid: true });
  });
});

describe("reads that succeed while writes fail", () => {
  const readOnlyFor = (seconds: number, error = "temporarily-unavailable") => [
    op("write", 0, 10),
    installed("kill", 100),
    healed("kill", 200),
    ...Array.from({ length: 2 * seconds }, (_, i) => 300 + 500 * i).flatMap((atMs) => [
      op("read", atMs, atMs + 5),
      { ...op("write", atMs, atMs + 5, "fail"), error },
    ]),
  ];

  test("hide neither the outage nor that the system did not recover", async () => {
    expect(await check(readOnlyFor(29))).toMatchObject({
      valid: "unknown",
      details: {
        didNotRecover: ["write"],
        longestOutageMs: 28_505,
        byF: { write: { longestOutageMs: 28_505 }, read: { longestOutageMs: 5 } },
      },
    });
  });

  test("leave recovery untested if the run ends soon after the heal", async () => {
    expect(await check(readOnlyFor(1))).toMatchObject({
      valid: true,
      notTested: [{ kind: "recovery" }],
    });
  });

  test("are no outage if the writes were rejected because of the data", async () => {
    expect(await check(readOnlyFor(29, "precondition-failed"))).toMatchObject({
      valid: true,
      details: { byF: { write: { longestOutageMs: 5 } } },
    });
  });
});

test("final reads stay out of the figures, but can show that the system recovered", async () => {
  const retries = [1, 2, 3].map((i) => op("read", 1_000 * i, 1_000 * i + 900, "fail"));
  const run = [op("read", 0, 10), installed("kill", 20), healed("kill", 30)];
  const { ops } = historyOf([...run, ...retries, op("read", 4_000, 4_010)]);
  const lines = ops.toSpliced(4, 0, { index: 0, time: 5e8, ...noteOp({ note: "final-phase" }) });
  const history = new History(lines.map((line, index) => ({ ...line, index })));
  const result = await availability().check(history, BUDGET);
  expect(result).toMatchObject({ valid: true, details: { okShare: 1, longestOutageMs: 0 } });
  expect(result.notTested).toBeUndefined();
});

test("a history of years is reported in a bounded number of intervals", async () => {
  const { details } = await check([op("read", 0, 1), op("read", 9e10, 9e10 + 1)]);
  const served = details?.served as {
    readonly ok: readonly number[];
    readonly intervalSeconds: number;
  };
  expect(served.ok.length).toBeLessThanOrEqual(3_600);
  expect(served.intervalSeconds).toBe(25_001);
  expect(served.ok.reduce((sum, count) => sum + count)).toBe(2);
});

test("the reason for a stuck node names no fault that was skipped", async () => {
  const reasonAfter = async (happenings) => {
    const { ops } = historyOf([op("read", 0, 10), ...happenings]);
    const note = noteOp({ note: "stuck", kind: "node", nodes: ["n1"], waitedMs: 1_000, error: "" });
    const history = new History([...ops, { index: ops.length, time: 2e9, ...note }]);
    return (await availability().check(history, BUDGET)).doubts[0].reason;
  };
  const skipped = {
    atMs: 40,
    nemesis: { fault: "kill", outcome: "skipped", description: "no leader" },
  };
  const partition = [installed("partition", 20), healed("partition", 30)];
  expect(await reasonAfter([...partition, skipped])).toContain("the last fault ({n1} | {n2 n3}).");
  expect(await reasonAfter([skipped])).toContain("the last fault. ");
});

test("the recovery of a type leaves out the time in which no client sent it", async () => {
  const { details } = await check([
    installed("kill", 0),
    healed("kill", 100),
    op("cas", 11_000, 11_097),
  ]);
  expect(details.byF.cas).toMatchObject({ longestOutageMs: 97, recoveryMaxMs: 97 });
});
