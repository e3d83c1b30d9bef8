import { describe, expect, it } from "vitest";
import type { Json } from "../../core/values/json.ts";
import { type Case, checkSteps, fail, info, ok, type Step } from "./testing/steps.ts";

const counted: readonly Step[] = [
  ["add", 2, ok(2)],
  ["add-and-get", 3, ok(5)],
  ["add", 10, info],
  ["add", 100, fail("unreachable")],
];
const read = (value: Json): Step => ["read", null, ok(value)];

describe("counter", () => {
  it.each<Case>([
    ["without and with what timed out", true, [...counted, read(5), read(15)]],
    ["a read that failed says nothing", true, [...counted, ["read", null, fail("timeout")]]],
    ["nil or 0 before the first add", true, [read(null), read(0), read(null), ...counted, read(5)]],
    ["nil after a failed add", true, [["add", 1, fail("unreachable")], read(null)]],
    ["nil until an add that timed out applies", true, [["add", 1, info], read(null), read(1)]],
    ["nil after an add was seen", false, [["add", 1, info], read(1), read(null)]],
    ["nil after an acknowledged add", false, [["add", 1, ok(1)], read(null)]],
    ["nil after adds that cancel out", false, [["add", 1, ok(1)], ["add", -1, ok(-1)], read(null)]],
    ["an increment is lost", false, [...counted, read(3)]],
    ["an increment that failed is seen", false, [...counted, read(105)]],
    [
      "an increment is lost, and seen by the next one",
      false,
      [
        ["add", 2, ok(2)],
        ["add-and-get", 3, ok(3)],
      ],
    ],
  ])("%s: %s", async (_, valid, steps) => {
    expect((await checkSteps("counter", steps)).valid).toBe(valid);
  });

  it("refuses what it would round", async () => {
    const most = Number.MAX_SAFE_INTEGER;
    await expect(
      checkSteps("counter", [
        ["add", most, ok(null)],
        ["add", 2, ok(null)],
      ]),
    ).rejects.toThrow("line 3: model counter only supports values up to 2^53");
    await expect(checkSteps("counter", [read({ "#exact": "9007199254740993" })])).rejects.toThrow(
      "line 2: model counter only supports values up to 2^53",
    );
  });

  it("starts with the given initial value", async () => {
    expect((await checkSteps("counter", [read(7)], 7)).valid).toBe(true);
    await expect(checkSteps("counter", [read(0)], "x")).rejects.toThrow(
      'Model counter cannot start with "x"',
    );
  });

  it.each<readonly [Step, string]>([
    [["add", "1", ok(null)], "line 1: 'invoke' of add has the value \"1\""],
    [read(0.5), "line 2: 'ok' of read has the value 0.5"],
    [["reset", null, info], "line 1: model counter does not support 'reset'"],
  ])("refuses %j", async (step, message) => {
    await expect(checkSteps("counter", [step])).rejects.toThrow(message);
  });
});
