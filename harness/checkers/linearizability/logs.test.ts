import { describe, expect, it } from "vitest";
import type { Json } from "../../core/values/json.ts";
import { type Case, checkSteps, info, ok, type Step } from "./testing/steps.ts";

const appended: readonly Step[] = [
  ["append", "a", ok([0, "a"])],
  ["append", { b: 1 }, ok({ b: 1 })],
];
const read = (offset: number, entry: Json): Step => ["read", offset, ok(entry)];
const poll = (from: number | null, ...entries: readonly Json[]): Step => [
  "poll",
  from,
  ok(entries),
];
const lost: Step = ["append", "c", info];

describe("log", () => {
  it.each<Case>([
    [
      "entries keep their offsets",
      true,
      [...appended, read(0, "a"), read(1, { b: 1 }), read(2, null)],
    ],
    ["a poll sees all entries", true, [...appended, poll(null, "a", { b: 1 }), poll(1, { b: 1 })]],
    [
      "two entries at one offset",
      false,
      [
        ["append", 1, ok([0, 1])],
        ["append", 2, ok([0, 2])],
      ],
    ],
    ["an entry is missing", false, [...appended, poll(0, "a")]],
    [
      "an append that timed out is seen later",
      true,
      [...appended, lost, read(2, null), read(2, "c")],
    ],
    ["and then no longer", false, [...appended, lost, read(2, "c"), read(2, null)]],
  ])("%s: %s", async (_, valid, steps) => {
    expect((await checkSteps("log", steps)).valid).toBe(valid);
  });

  it.each<readonly [Step, Json, string]>([
    [["append", "a", ok([0, "b"])], null, "line 2: 'ok' of append has the value [0,\"b\"]"],
    [["append", "a", ok(0)], null, "line 2: 'ok' of append has the value 0"],
    [["read", null, ok("a")], null, "line 1: 'invoke' of read has the value null"],
    [["poll", 0, ok("a")], null, "line 2: 'ok' of poll has the value \"a\""],
    [["trim", 0, info], null, "line 1: model log does not support 'trim'"],
    [poll(0), [], "Model log cannot start with []"],
  ])("refuses %j", async (step, initial, message) => {
    await expect(checkSteps("log", [step], initial)).rejects.toThrow(message);
  });
});
