import { expect, test } from "vitest";
import { History } from "../../../core/history/history.ts";
import { transactionProofsIn } from "../../../core/verdicts/transaction-proof.ts";
import { isolation } from "./isolation.ts";
import { historyOf, parseSession } from "./testing/sessions.ts";

const BUDGET = { timeoutMs: 20_000, memoryMb: 512 };
const checker = isolation({ initial: null });
const runOn = (...sessions: readonly string[]) =>
  checker.check(historyOf(sessions.map(parseSession)), BUDGET);

test("tutorial: reports the strongest level that holds and a counterexample to the next", async () => {
  expect(await runOn("w x 1", "r x 1 | r x 1, w x 2")).toEqual({
    valid: true,
    reason: "the strongest level that holds is causal",
    details: {
      strongest: "causal",
      holds: ["read-committed", "read-atomic", "causal"],
      violated: [],
    },
  });
  expect(await runOn("w x 1, w y 1", "r y 0, r x 1")).toMatchObject({
    valid: false,
    reason:
      "read-atomic does not hold (fractured-read); the strongest level that holds is read-committed",
    findings: [{ anomaly: "fractured-read" }],
    details: {
      strongest: "read-committed",
      holds: ["read-committed"],
      violated: ["read-atomic", "causal"],
    },
  });
});

test("the details include counterexamples as structured data", async () => {
  const { details } = await runOn("w x 1, w y 1", "r y 0, r x 1");
  expect(transactionProofsIn(details)).toMatchObject([
    {
      anomaly: "fractured-read",
      nodes: [
        { name: "the initial state", process: null, index: null },
        { name: "T0", process: 0, index: 0 },
        {
          name: "T1",
          process: 1,
          index: 1,
          ops: [
            ["r", "y", null],
            ["r", "x", 1],
          ],
        },
      ],
      edges: [{ kind: "ww" }, { kind: "ww" }],
    },
  ]);
});

test("ambiguous reads make the result unknown, but do not hide a violation", async () => {
  expect(await runOn("w x 1", "w x 1", "r x 1")).toMatchObject({
    valid: "unknown",
    details: { strongest: null, holds: [], violated: [] },
  });
  expect(await runOn("w x 1", "w x 1", "r x 1 | w y 1 | r y 0")).toMatchObject({
    valid: false,
    details: { strongest: null, holds: [], violated: ["read-atomic", "causal"] },
  });
});

test("decides each requested model separately, with counterexamples", async () => {
  const asking = isolation({
    initial: null,
    consistencyModels: ["serializable", "snapshot-isolation", "causal-cerone"],
  });
  const skew = ["r x 0, w y 1", "r y 0, w x 1"].map(parseSession);
  const result = await asking.check(historyOf(skew), BUDGET);
  expect(result).toMatchObject({
    valid: false,
    reason: "serializable does not hold (G2-item); snapshot-isolation holds; causal-cerone holds",
    details: {
      strongest: "causal",
      models: { serializable: false, "snapshot-isolation": true, "causal-cerone": true },
    },
  });
  expect(transactionProofsIn(result.details)[0]?.edges.map(({ kind }) => kind)).toEqual([
    "rw",
    "rw",
  ]);
});

test("searches for an order of blind writes, and explains step by step why none exists", async () => {
  // The third sees one write of each of the other two.
  const asking = isolation({ initial: null, consistencyModels: ["serializable"] });
  const sessions = ["w x 1, w y 1", "w x 2, w y 2", "r x 1, r y 2"].map(parseSession);
  const result = await asking.check(historyOf(sessions), BUDGET);
  expect(result.findings?.map(({ message }) => message)).toEqual([PROOF]);
});

const PROOF = `no-order-of-writes:
  T1 = [w x 1] [w y 1] (process 0, lines 1 to 4)
  T2 = [w x 2] [w y 2] (process 1, lines 2 to 5)
  T3 = [r x 1] [r y 2] (process 2, lines 3 to 6)
T2 wrote x before T1, because otherwise:
  T3 comes before T2: T3 read x as 1 and missed T2's write of 2, which follows T1's.
  T2 comes before T3: T3 read y as 2, which shows T2's write of 2.
T2 wrote y before T1, because otherwise:
  T1 comes before T2: T2's write of 2 to y follows T1's write of 1.
  T2 comes before T1: T1's write of 1 to x follows T2's write of 2.
Then:
  T3 comes before T1: T3 read y as 2 and missed T1's write of 1, which follows T2's.
  T1 comes before T3: T3 read x as 1, which shows T1's write of 1.
  Every order of the writes has one of these cycles, and serializable forbids each of them.`;

test("a level has the same result whether or not it is requested by name, with and without sessions", async () => {
  const stale = historyOf(["w x 1 | r x 0"].map(parseSession));
  for (const hasSessions of [true, false]) {
    const plain = isolation({ initial: null, hasSessions });
    const asking = isolation({ initial: null, hasSessions, consistencyModels: ["read-atomic"] });
    expect(await plain.check(stale, BUDGET)).toMatchObject({ valid: !hasSessions });
    expect(await asking.check(stale, BUDGET)).toMatchObject({ valid: !hasSessions });
  }
});

test("rejects a model that it cannot decide", () => {
  expect(() => isolation({ initial: null, consistencyModels: ["cursor-stability"] })).toThrow(
    "The checker isolation cannot decide cursor-stability",
  );
});

test("registers can have an initial value", async () => {
  const value = [["r", "x", 0]];
  const history = new History([
    { index: 0, time: 0, process: 0, type: "invoke", f: "txn", value: [["r", "x", null]] },
    { index: 1, time: 1, process: 0, type: "ok", f: "txn", value },
  ]);
  expect(await isolation({ initial: 0 }).check(history, BUDGET)).toMatchObject({ valid: true });
  expect(await checker.check(history, BUDGET)).toMatchObject({
    findings: [{ anomaly: "missing-null" }],
  });
});

test("a history without transactions is unknown", async () => {
  expect(await checker.check(new History([]), BUDGET)).toMatchObject({ valid: "unknown" });
});
