import { describe, expect, it } from "vitest";
import type { Json } from "../../core/values/json.ts";
import { type Case, checkSteps, fail, info, ok, type Step } from "./testing/steps.ts";

const txn = (...micros: readonly Json[]): Step => ["txn", micros, ok(micros)];
const both = txn(["w", "x", 1], ["w", "y", 2]);
const failed: Step = ["txn", [["w", "x", 1]], fail("txn-conflict")];
const lost: Step = ["txn", [["w", "x", 1]], info];

describe("multi-register", () => {
  it.each<Case>([
    ["both writes are seen", true, [both, txn(["r", "y", 2], ["r", "z", null], ["r", "x", 1])]],
    ["one write is seen", false, [both, txn(["r", "x", 1], ["r", "y", null])]],
    ["a transaction sees its own writes", true, [txn(["w", "x", 1], ["r", "x", 1])]],
    ["a transaction that failed is seen", false, [failed, txn(["r", "x", 1])]],
    ["one that timed out is seen later", true, [lost, txn(["r", "x", null]), txn(["r", "x", 1])]],
  ])("%s: %s", async (_, valid, steps) => {
    expect((await checkSteps("multi-register", steps)).valid).toBe(valid);
  });

  it("takes the values read from the completion", async () => {
    const read: Step = ["txn", [["r", "x", null]], ok([["r", "x", 0]])];
    expect((await checkSteps("multi-register", [read], 0)).valid).toBe(true);
    expect((await checkSteps("multi-register", [read], 1)).valid).toBe(false);
  });

  it("checks keys separately if no transaction connects them, and names them", async () => {
    const { reason, details } = await checkSteps("multi-register", [
      both,
      txn(["w", "z", 1]),
      txn(["r", "y", 3]),
    ]);
    expect(details?.partitions).toBe(2);
    expect(reason).toMatch(/^The history of "x", "y" is not linearizable: /);
  });

  it.each<readonly [Step, string]>([
    [txn(["append", "x", 1]), 'line 1: \'invoke\' of txn has the value [["append","x",1]]'],
    [["txn", [["w", "x", 1]], ok([["w", "x", 2]])], "line 2: 'ok' of txn"],
    [["txn", [["w", "x", 1]], ok([])], "line 2: 'ok' of txn has the value []"],
    [["txn", 5, info], "line 1: 'invoke' of txn has the value 5"],
    [["read", null, info], "line 1: model multi-register does not support 'read'"],
  ])("refuses %j", async (step, message) => {
    await expect(checkSteps("multi-register", [step])).rejects.toThrow(message);
  });
});
