import { expect, test } from "vitest";
import { History } from "../../../harness/core/history/history.ts";
import { cacheChecker } from "./checker.ts";

const FRESH = { maxStaleMs: 0, mayLoseInCrash: false };
const WRITE_BEHIND = { maxStaleMs: 0, mayLoseInCrash: true };

const write = (price) => [{ f: "setPrice", value: { product: 1, price } }];
const read = (price) => [{ f: "getPrice", value: 1 }, price];
const CRASH = [];

/** Runs the steps one after another, 100 ms apart. `stored` are the prices that reached the store. */
function check(guarantee, steps, stored, { claimed = [], reads = [] } = {}) {
  const audit = { writes: stored.map((price) => ({ product: 1, price })), reads };
  const kill = { fault: "kill", phase: "start", outcome: "installed", nodes: ["cache1"] };
  const value = { ...kill, target: "one", description: "", evidence: null };
  const ops = [...steps, [{ f: "audit", value: null }, audit]].flatMap(([op, result], at) => {
    const time = at * 100e6;
    if (!op) return [{ process: "nemesis", type: "info", f: "kill", value, time }];
    return [
      { ...op, process: 0, type: "invoke", time },
      { ...op, process: 0, type: "ok", time, value: result === undefined ? op.value : result },
    ];
  });
  return cacheChecker(guarantee, claimed).check(
    new History(ops.map((op, index) => ({ index, ...op }))),
  );
}

const anomaliesOf = async (result) => ((await result).findings ?? []).map((it) => it.anomaly);

test("staleness counts from the first missed write, and the TTL bounds it", async () => {
  const steps = [write(1), write(2), write(3), read(1), read(3)];
  expect(await check({ ...FRESH, maxStaleMs: 200 }, steps, [1, 2, 3])).toMatchObject({
    valid: true,
    details: { staleReads: 1, maxStaleMs: 200, models: { regular: false } },
  });
  expect(await anomaliesOf(check({ ...FRESH, maxStaleMs: 199 }, steps, [1, 2, 3]))).toEqual([
    "stale-read",
  ]);
  expect(await anomaliesOf(check(FRESH, [write(1), read(null)], [1]))).toEqual(["stale-read"]);
  expect(await anomaliesOf(check(FRESH, [read(7)], []))).toEqual(["thin-air-read"]);
});

test("a crash of a write-behind cache excuses the loss of only its last writes", async () => {
  const steps = [write(1), write(2), read(2), CRASH, write(3)];
  expect(await check(WRITE_BEHIND, steps, [1, 3])).toMatchObject({
    valid: true,
    details: { lostWrites: 1 },
  });
  for (const result of [
    check(WRITE_BEHIND, steps, [2, 3]),
    check(WRITE_BEHIND, steps, [1, 2]),
    check(FRESH, steps, [1, 3]),
    check(WRITE_BEHIND, steps, [1, 3], { claimed: ["no-lost-writes"] }),
  ])
    expect(await anomaliesOf(result)).toEqual(["lost-write"]);
});

test("reads of the store are counted for each expiry of the hot product", async () => {
  const reads = ["a", "a", "b", null, null, null].map((expiry) => ({ product: 0, expiry }));
  expect(await check(FRESH, [read(null)], [], { reads })).toMatchObject({
    details: { storeReads: 6, mostReadsPerExpiry: 2 },
  });
});

test("a model that the checker does not know is not reported as valid", async () => {
  const result = await check(FRESH, [read(null)], [], { claimed: ["linearizable"] });
  expect(result.valid).toBe("unknown");
});
