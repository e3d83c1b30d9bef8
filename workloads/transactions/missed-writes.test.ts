import { expect, test } from "vitest";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { History } from "../../harness/core/history/history.ts";
import { noteOp } from "../../harness/core/history/notes.ts";
import { quick } from "../../harness/generator/testing/simulate.ts";
import { longFork } from "../long-fork/long-fork.ts";
import { lostUpdate } from "../lost-update/lost-update.ts";
import { writeSkew } from "../write-skew/write-skew.ts";

const WORKLOADS = [lostUpdate, longFork, writeSkew];
const historyOf = (...ops) =>
  new History(ops.flat().map((op, index) => ({ ...op, index, time: index })));
const txn = (value, type = "ok") =>
  ["invoke", type].map((each) => ({ process: 0, type: each, f: "txn", value }));
const update = (from, to, type) =>
  txn(
    [
      ["r", 0, from],
      ["w", 0, to],
    ],
    type,
  );
const finalRead = (value) => [noteOp({ note: "final-phase" }), ...txn([["r", 0, value]])];
const check = (workload, history, claimed = null) =>
  workload.checkers(claimed, {})[0].check(history, BUDGET);

test.each(WORKLOADS)("the final reads of $name cover each written key once", (workload) => {
  const keys = Array.from({ length: 43 }, (_, n) => 2 * n);
  const history = historyOf(...keys.map((key) => txn([["w", key, 1]])));
  const reads = quick(workload.finalGenerator({}, history), { threads: [0, 1, 2] });
  const read = reads.flatMap(({ value }) => value.map(([, key]) => key));
  expect(read.toSorted((a, b) => a - b)).toEqual(keys);
  expect(reads.filter(({ key }) => key !== undefined)).toEqual([]);
});

test.each(WORKLOADS)(
  "in $name, a final read that misses a write violates only real-time order",
  async (workload) => {
    const history = historyOf(update(null, 1), finalRead(null));
    expect(await check(workload, history)).toMatchObject({
      valid: false,
      findings: [{ anomaly: "G-single-realtime" }],
    });
    expect((await check(workload, history, ["serializable"])).valid).toBe(true);
  },
);

test.each([
  ["ok", 1, false],
  ["ok", 2, true],
  ["info", 1, true],
  ["info", 2, true],
  ["fail", 1, true],
])(
  "after an update from 1 to 2 that ended as %s, a final read of %s is valid: %s",
  async (type, read, valid) => {
    const history = historyOf(update(null, 1), update(1, 2, type), finalRead(read));
    expect((await check(lostUpdate, history)).valid).toBe(valid);
  },
);
