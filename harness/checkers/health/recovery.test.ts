import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
import { OVERLOAD_DEFAULTS } from "../../core/plans/overload.ts";
import { recovery } from "./recovery.ts";

const OK = { rate: 20, ms: 10, okShare: 1 };
const OVERLOADED = { rate: 100, ms: 500, okShare: 0.25 };
const DOWN = { ...OK, ms: 500, okShare: 0 };
/** The default overload lasts from second 2 to 3, and the recovery time ends at second 8. */
const OVERLOAD = [{ time: 0, ...noteOp({ note: "overload", ...OVERLOAD_DEFAULTS }) }];

/** Each period is its length in seconds, and how often requests are sent, how long they take and how many succeed. */
function historyOf(notes, ...periods) {
  const ops = [...notes];
  let startMs = 0;
  for (const [seconds, { ms, okShare, rate }] of periods) {
    for (let n = 0; n < seconds * rate; n++) {
      const op = { process: ops.length, f: "get", value: null };
      const atMs = startMs + (1_000 * n) / rate;
      const end = n % 4 < 4 * okShare ? { type: "ok" } : { type: "fail", error: "timeout" };
      ops.push({ ...op, time: atMs * 1e6, type: "invoke" });
      ops.push({ ...op, time: (atMs + ms) * 1e6, ...end });
    }
    startMs += 1_000 * seconds;
  }
  return new History(ops.sort((a, b) => a.time - b.time).map((op, index) => ({ index, ...op })));
}

const afterOverload = (...periods) => historyOf(OVERLOAD, [2, OK], [1, OVERLOADED], ...periods);

test("throughput may stay low during the recovery time", async () => {
  expect(await recovery().check(afterOverload([5, DOWN], [2, OK]))).toMatchObject({
    valid: true,
    details: { before: { served: 20 }, during: { sent: 100, served: 25 }, after: { share: 1 } },
    measurements: [{ name: "throughput" }],
  });
});

test("throughput that stays low is a metastable failure", async () => {
  expect(await recovery().check(afterOverload([7, DOWN]))).toMatchObject({
    valid: false,
    findings: [{ anomaly: "metastable-failure" }],
  });
});

test("the options override those of the overload", async () => {
  const history = afterOverload([3, DOWN], [4, { ...OK, okShare: 0.75 }]);
  const validWith = async (options) => (await recovery(options).check(history)).valid;
  expect(await validWith({})).toBe(false);
  expect(await validWith({ minThroughput: 0.7 })).toBe(true);
  expect(await validWith({ minThroughput: 0.7, recoveryTime: 1 })).toBe(false);
  expect(() => recovery({ minThroughput: 80 })).toThrow(/minThroughput 80/);
  expect(() => recovery({ recoveryTime: 0 })).toThrow(/recoveryTime 0/);
});

test("a system that keeps all clients waiting has not recovered, although nothing fails", async () => {
  const slow = { rate: 10, ms: 990, okShare: 1 };
  const history = historyOf(OVERLOAD, [2, OK], [8, slow]);
  expect(await recovery().check(history)).toMatchObject({ valid: false });
});

test("fewer requests, all of which succeed at once, are not the system's fault", async () => {
  const history = afterOverload([7, { ...OK, rate: 10 }]);
  expect(await recovery().check(history)).toMatchObject({ valid: true });
});

test.each([
  ["neither an overload nor a fault", historyOf([], [10, OK])],
  ["too few operations", afterOverload([7, { ...DOWN, rate: 2 }])],
  ["an end within the recovery time", afterOverload([4, DOWN])],
  ["failures before the overload", historyOf(OVERLOAD, [10, DOWN])],
  ["clients that sent no burst", historyOf(OVERLOAD, [10, OK])],
  ["a system that kept up", historyOf(OVERLOAD, [2, OK], [1, { ...OK, rate: 100 }], [7, OK])],
])("a history with %s is inconclusive", async (_, history) => {
  expect(await recovery().check(history)).toMatchObject({ valid: "unknown" });
});
