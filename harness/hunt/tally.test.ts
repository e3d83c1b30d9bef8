import { expect, test } from "vitest";
import { lostRun } from "./run-summary.ts";
import { Tally } from "./tally.ts";

function tallyOf(valid: number, idle: number, unknown = 0) {
  const tally = new Tally();
  const add = (count: number, run: object) => {
    for (let i = 0; i < count; i++) tally.add(tally.seeds, { ...lostRun("no result"), ...run });
  };
  add(valid, { valid: true });
  add(idle, { isIdle: true });
  add(unknown, {});
  return tally;
}

test("a hunt counts idle seeds, and is inconclusive only if they are more than a tenth", () => {
  expect(tallyOf(90, 10)).toMatchObject({ idle: 10, unknown: 0, isInconclusive: false });
  expect(tallyOf(89, 11).isInconclusive).toBe(true);
  expect(tallyOf(0, 1).isInconclusive).toBe(true);
});

test("one run that is unknown for another reason makes a hunt inconclusive", () => {
  expect(tallyOf(99, 0, 1)).toMatchObject({ idle: 0, unknown: 1, isInconclusive: true });
});

test("a hunt is inconclusive until a fault has met a working system", () => {
  const tally = tallyOf(1, 0);
  const faulted = { ...lostRun(""), valid: true, faultCount: 2 };
  tally.add(1, { ...faulted, isTooEarly: true });
  expect(tally.isInconclusive).toBe(true);
  tally.add(2, faulted);
  expect(tally.isInconclusive).toBe(false);
});
