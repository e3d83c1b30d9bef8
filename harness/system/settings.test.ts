import { expect, test } from "vitest";
import { UsageError } from "../core/errors.ts";
import { choice, countOrAll, defineSettings, flag, integer } from "./settings.ts";

const TABLE = defineSettings(
  "store",
  {
    isolation: choice(["causal", "snapshot-isolation"], "causal", "how well"),
    "retry-ms": integer(100, "when to ask again", { most: 9_999 }),
    "hint-ms": integer(5, "how often", { least: 0 }),
    "initial-members": countOrAll("who begins"),
    sloppy: flag(false, "whether"),
  },
  ({ hintMs, sloppy }, given) =>
    sloppy && hintMs === 0 ? [`hint-ms=${given["hint-ms"]}: nothing is left`, "Set 1."] : null,
);

test("tutorial: settings are parsed from text, and unset ones have their listed default", () => {
  expect(TABLE.read({ "retry-ms": "20", sloppy: "true" })).toEqual({
    isolation: "causal",
    retryMs: 20,
    hintMs: 5,
    initialMembers: null,
    sloppy: true,
  });
  expect(TABLE.read({ "initial-members": "3" }).initialMembers).toBe(3);
  expect(TABLE.list[1]).toEqual({
    name: "retry-ms",
    summary: "when to ask again",
    initial: "100",
  });
});

test.each([
  [{ isolaton: "causal" }, "Unknown setting of store 'isolaton'", "Did you mean 'isolation'"],
  [{ toString: "1" }, "Unknown setting of store 'toString'", "Known: isolation"],
  [{ isolation: "snapshot" }, "expected one of causal", "--set isolation=snapshot-isolation?"],
  [{ isolation: "zzz" }, "setting 'isolation' is 'zzz'", "For example: --set isolation=causal"],
  [{ "retry-ms": "0" }, "store: setting 'retry-ms' is '0': expected an integer", "=100"],
  [{ "retry-ms": "10000" }, "from 1 to 9999", "=100"],
  [{ "retry-ms": "1e3" }, "is '1e3'", "=100"],
  [{ "retry-ms": "" }, "is ''", "=100"],
  [{ "hint-ms": "-1" }, "from 0 to 999999", "=5"],
  [{ "initial-members": "none" }, "expected all, or an integer", "=all"],
  [{ sloppy: "maybe" }, "expected one of true, false", "=false"],
  [{ sloppy: "true", "hint-ms": "0" }, "store: hint-ms=0: nothing is left", "Set 1."],
])("%j is rejected with the valid values", (settings, message, hint) => {
  const attempt = () => TABLE.read(settings);
  expect(attempt).toThrow(UsageError);
  expect(attempt).toThrow(message);
  expect(attempt).toThrow(expect.objectContaining({ hint: expect.stringContaining(hint) }));
});
