import fc from "fast-check";
import { expect, test } from "vitest";
import { linearizable } from "../../linearizability/linearizable.ts";
import { interleaved, LADDER_CASES, type PlannedOp, type Turn } from "../../testing/interleaved.ts";
import { realTimeOrders } from "../../testing/orders.ts";
import { randomRegisters, registersOf } from "../../testing/random-registers.ts";
import type { RegisterHistory, RegisterOp } from "../register-history/register-history.ts";
import { regular, safe } from "./regular.ts";

const write = (value: number, type: PlannedOp["type"] = "ok"): PlannedOp => ({
  f: "write",
  key: "x",
  value,
  type,
});
const read = (result: number | null): PlannedOp => ({
  f: "read",
  key: "x",
  value: null,
  type: "ok",
  result,
});
const turn = (process: number, action: PlannedOp): Turn => ({ process, action });
const whole = (process: number, action: PlannedOp): readonly Turn[] => [
  turn(process, action),
  turn(process, action),
];
const check = (...turns: readonly Turn[]) => {
  const history = registersOf(interleaved(turns));
  return { regular: regular(history), safe: safe(history) };
};

test("tutorial: reads concurrent with a write may return the old value, the new one, and the old one again", () => {
  const w = write(2);
  const results = check(
    ...whole(0, write(1)),
    turn(0, w),
    ...whole(1, read(2)),
    ...whole(1, read(1)),
    turn(0, w),
  );
  expect(results.regular.holds).toBe(true);
  expect(results.safe.holds).toBe(true);
});

test("a read of a definitely overwritten value is stale", () => {
  const { regular, safe } = check(
    ...whole(0, write(1)),
    ...whole(0, write(2)),
    ...whole(1, read(1)),
  );
  expect(regular).toMatchObject({
    holds: false,
    anomalies: [{ anomaly: "stale-read", ops: [0, 1, 2, 3, 4, 5], key: "x" }],
  });
  expect(regular.anomalies[0]?.message).toBe(
    [
      "session 0 wrote 1 to x (line 1), which returned (line 2)",
      "then session 0 wrote 2 to x (line 3), which returned (line 4)",
      "then session 1 read 1 from x (line 5)",
    ].join("\n"),
  );
  expect(safe.holds).toBe(false);
});

test("reports a read of the initial value after a write, and a read of a future write", () => {
  expect(check(...whole(0, write(1)), ...whole(1, read(null))).regular.anomalies).toMatchObject([
    { anomaly: "stale-read", ops: [0, 1, 2, 3] },
  ]);
  expect(check(...whole(1, read(1)), ...whole(0, write(1))).regular.anomalies).toMatchObject([
    { anomaly: "future-read", ops: [0, 1, 2, 3] },
  ]);
});

test("during a write, a safe register may return anything", () => {
  const w = write(2);
  const turns = [...whole(0, write(1)), turn(0, w), ...whole(1, read(7)), turn(0, w)];
  const { regular, safe } = check(...turns);
  expect(regular.anomalies).toMatchObject([{ anomaly: "thin-air-read" }]);
  expect(safe.holds).toBe(true);
  expect(check(...turns, ...whole(1, read(7))).safe.holds).toBe(false);
});

test("two reads may see two concurrent writes in different orders", () => {
  const [a, b] = [write(1), write(2)];
  const writes = [turn(0, a), turn(1, b), turn(0, a), turn(1, b)];
  expect(check(...writes, ...whole(2, read(1)), ...whole(3, read(2))).regular.holds).toBe(true);
});

function twin(history: RegisterHistory, isChecked: (op: RegisterOp) => boolean): boolean {
  const ofKey = (key: number) => history.ops.filter((op) => op.writes && op.key === key);
  return history.ops
    .filter((op) => op.reads !== null && isChecked(op))
    .every((op) => {
      const writes = ofKey(op.key).filter((other) => other !== op);
      for (const order of realTimeOrders([...writes, op]))
        if ((order[order.indexOf(op) - 1]?.id ?? -1) === op.reads) return true;
      return false;
    });
}

test("agrees with the definitions on random histories, and follows from linearizable", async () => {
  const random = randomRegisters({ processes: 3, keys: 2, maxTurns: 14, cas: true });
  await fc.assert(
    fc.asyncProperty(random, async (recorded) => {
      const history = registersOf(recorded);
      const isAlone = (op: RegisterOp) =>
        history.ops.every(
          (other) =>
            other === op ||
            !other.writes ||
            other.key !== op.key ||
            other.returnLine < op.callLine ||
            op.returnLine < other.callLine,
        );
      const verdicts = { regular: regular(history).holds, safe: safe(history).holds };
      expect(verdicts).toEqual({
        regular: twin(history, () => true),
        safe: twin(history, isAlone),
      });
      const exact = await linearizable({ model: "cas-register", initial: null }).check(recorded, {
        timeoutMs: 10_000,
        memoryMb: 256,
      });
      if (exact.valid === true) expect(verdicts).toEqual({ regular: true, safe: true });
    }),
    { numRuns: LADDER_CASES },
  );
});
