import { expect, test } from "vitest";
import { defineSystem } from "../../harness/system/define-system.ts";
import { CATALOGUE } from "../registry.ts";
import { mongodb } from "./mongodb/system.ts";
import { tunedValues, tuning } from "./server-settings.ts";

test.each(
  Object.values(CATALOGUE)
    .flat()
    .filter(({ settings }) => settings.some((it) => it.stress)),
)("$name accepts each combination of its stress values, with the same claim", (system) => {
  let combinations = [{}];
  for (const { name, stress } of system.settings)
    if (stress)
      combinations = combinations.flatMap((it) =>
        stress.map((value) => ({ ...it, [name]: value })),
      );
  for (const settings of combinations) {
    system.checkSettings(settings);
    expect(system.claimOf(settings)).toEqual(system.claimOf({}));
  }
});

test("a server receives only the options that have a value, in its own spelling", () => {
  const option = tuning("", "1");
  const options = { "log-size": option, "max-log-age": option, cache: option, buffer: option };
  const settings = { "log-size": "100", "max-log-age": "1s", cache: "default", reads: "local" };
  expect(tunedValues(options, settings, "_")).toEqual({ log_size: 100, max_log_age: "1s" });
});

test("a user's stress values must be valid values of their setting", () => {
  const define = (stress) =>
    defineSystem({
      name: "kv",
      command: ["kv"],
      settings: { entries: { default: 500, range: [10, 999], stress } },
    });
  expect(define([100]).settings[0].stress).toEqual(["100"]);
  expect(() => define([1])).toThrow("settings.entries");
});

test("shards fix the node count", () => {
  expect(mongodb.nodeCounts({})).toEqual([1, 3, 4]);
  expect(mongodb.nodeCounts({ shards: "1" })).toEqual([3]);
  expect(mongodb.nodeCounts({ shards: "2" })).toEqual([4]);
});

test("a copy of a server keeps its stress values, and the node count that the user chose", () => {
  const copy = mongodb.with({ name: "mine", count: 5, settings: { writes: "1" } });
  expect(copy.settings.find((it) => it.name === "syncdelay").stress).toEqual(["1"]);
  expect(copy.nodeCounts({})).toEqual([5]);
});
