import { describe, expect, it } from "vitest";
import { historyOf, parseSession } from "../levels/testing/sessions.ts";
import { listAppend } from "../list-append.ts";
import { rwRegister } from "../rw-register.ts";
import { longHistory } from "../testing/long-histories.ts";
import { txnHistory } from "../testing/txn-lines.ts";

const BUDGET = { timeoutMs: 10_000, memoryMb: 512 };

/** Runs the transactions one after the other, each in its own process. A list is written as `1-2`, and the empty list as `0`. */
function lists(...transactions) {
  return txnHistory(
    transactions.flatMap((text, process) => {
      const ops = text.split(", ").map((op) => {
        const [f, key, value] = op.split(" ");
        return f === "r"
          ? [f, key, value.split("-").map(Number).filter(Boolean)]
          : ["append", key, Number(value)];
      });
      return [
        [process, "invoke", ops],
        [process, "ok", ops],
      ];
    }),
  );
}

/** The sessions run concurrently; 0 is the initial value. */
const registers = (...sessions) => historyOf(sessions.map(parseSession));

const CHECKERS = [
  ["list-append", listAppend, lists],
  ["rw-register", rwRegister, registers],
];

describe.each(CHECKERS)("%s separates a model from the next weaker one", (_, checker, history) => {
  it.each([
    [
      "monotonic-atomic-view",
      "read-committed",
      "nonmonotonic-read",
      ["w x 1, w y 1", "r x 1, r y 0"],
    ],
    ["read-atomic", "monotonic-view", "fractured-read", ["w x 1, w y 1", "r y 0, r x 1"]],
    [
      "causal-cerone",
      "update-atomic",
      "causality-violation",
      ["w x 1", "r x 1, w y 1", "r y 1, r x 0"],
    ],
    [
      "prefix",
      "parallel-snapshot-isolation",
      "G-nonadjacent",
      ["w x 1", "w y 1", "r x 1, r y 0", "r x 0, r y 1"],
    ],
    ["update-serializable", "snapshot-isolation", "G2-item", ["r x 0, w y 1", "r y 0, w x 1"]],
    [
      "snapshot-isolation",
      "prefix",
      "no-order-of-writes",
      ["r x 0, w y 1, w z 1", "r y 0, w x 1, w z 2"],
    ],
  ])("%s from %s", async (broken, holding, anomaly, transactions) => {
    const check = (model) =>
      checker({ consistencyModels: [model] }).check(history(...transactions), BUDGET);
    const { findings, valid } = await check(broken);
    expect([valid, findings[0].anomaly]).toEqual([false, anomaly]);
    expect(await check(holding)).toMatchObject({
      valid: true,
      details: { models: { [holding]: true, [broken]: false } },
    });
  });
});

it("finds a stale read of a register, and does not hold it against weaker models", async () => {
  const { details, valid } = await rwRegister().check(registers("w k 3 | w k 4 | r k 3"), BUDGET);
  expect(valid).toBe(false);
  expect(details).toMatchObject({
    anomalies: { "no-order-of-writes": 1 },
    not: ["strong-session-snapshot-isolation"],
    models: { serializable: true },
  });
});

it("finds a list that reorders the appends of one transaction", async () => {
  const { findings, valid } = await listAppend().check(
    lists("w x 1, w x 2", "w x 3", "r x 2-1-3"),
    BUDGET,
  );
  expect(valid).toBe(false);
  expect(findings[0].message).toContain("T1 read x as [2 1 3], but T2 appended 1 before 2.");
});

describe("a model that is undecided at the timeout", () => {
  // Short enough not to be interrupted, and long enough for the search to read the clock.
  const history = txnHistory(longHistory(1, { transactions: 900, store: "stale" }));
  const checker = rwRegister({ consistencyModels: ["serializable"] });

  it("is unknown, and only the anomalies of proven models are ruled out", async () => {
    const { details, valid } = await checker.check(history, { ...BUDGET, timeoutMs: 0 });
    expect(valid).toBe("unknown");
    expect(details).toMatchObject({
      models: { serializable: "unknown", "read-committed": true },
      incomplete: { models: ["serializable"], anomaliesRuledOut: expect.arrayContaining(["G1c"]) },
    });
    expect(details.incomplete.anomaliesRuledOut).not.toContain("G2-item");
  });

  it("is valid with allowUndecided, and still listed as undecided", async () => {
    const budget = { ...BUDGET, timeoutMs: 0, allowUndecided: true };
    expect(await checker.check(history, budget)).toMatchObject({
      valid: true,
      details: { models: { serializable: "unknown" }, incomplete: { models: ["serializable"] } },
    });
  });
});
