import { expect, test } from "vitest";
import { timeoutMsOf } from "../checkers/check-history.ts";
import { amountIn } from "../core/values/units.ts";
import { FAULTS } from "../nemesis/packages.ts";
import { HUNT_FLAGS } from "../options/hunt-options.ts";
import { parseOptions } from "../options/parse-options.ts";
import { RUN_FLAGS } from "../options/run-options.ts";
import { BISECT_FLAGS } from "../suite/bisect/bisect-flags.ts";
import { parseConfig } from "../system/config.ts";
import { CHECK_FLAGS } from "./check/check-flags.ts";
import { MEASURE_FLAGS } from "./every-bug/measure-flags.ts";
import { REPLAY_FLAGS } from "./replay/replay-flags.ts";
import { SUITE_RUN_FLAGS, WORK_FLAGS } from "./suite/suite-flags.ts";

const TABLES = [
  RUN_FLAGS,
  HUNT_FLAGS,
  CHECK_FLAGS,
  MEASURE_FLAGS,
  REPLAY_FLAGS,
  SUITE_RUN_FLAGS,
  WORK_FLAGS,
  BISECT_FLAGS,
];
/** Every other numeric option must name its unit in its help, and accept it. */
const WITHOUT_UNIT =
  /(?:Count|Length|Port)$|^(?:seeds?|jobs|clusters|rate|maxWritesPerKey|totalAmount|shrinkEvents|shrinkRuns|breakAt)$/;
const UNITS = [
  [/millisecond/, "2s", 2_000],
  [/second/, "2m", 120],
  [/bytes/, "2kb", 2_000],
  [/percent/, "5%", 5],
  [/0 to 1|fraction/, "50%", 0.5],
] as const;

const QUANTITIES = TABLES.flatMap(Object.entries).filter(
  ([name, { schema }]) =>
    [1, 1_000].some((it) => schema.safeParse(it).data === it) && !WITHOUT_UNIT.test(name),
);

test.each(QUANTITIES)("%s accepts its unit, and its error names the unit", (name, option) => {
  const [unit, text, amount] = UNITS.find(([it]) => it.test(option.help));
  const parse = (given) => parseOptions({ [name]: option }, { [name]: given })[name];
  expect([text, amount, String(amount)].map(parse)).toEqual([amount, amount, amount]);
  expect(() => parse("2kg")).toThrow(unit);
});

test.each([
  ["seconds", "1h30m", 5_400],
  ["seconds", "0s", 0],
  ["milliseconds", "1.005s", 1_005],
  ["bytes", "4 KiB", 4_096],
  ...["", "5", "-5s", "5%", "1m30", "1,5s", "1constructor"].map((it) => ["seconds", it, null]),
])("%s in %j: %s", (unit, text, amount) => {
  expect(amountIn(unit, text)).toBe(amount);
});

test("suites and definitions accept units", () => {
  const hunts = [{ system: "own", driver: "local", budget: "10m", options: { loss: "5%" } }];
  const own = { command: ["true"], port: 80, client: class {}, callTimeout: "250ms" };
  const suites = { all: { budget: "1h", hunts, run: { timeLimit: "1m" } } };
  expect(parseConfig({ systems: { own }, suites }, "config.ts")).toMatchObject({
    systems: { own: { callTimeoutMs: 250 } },
    suites: {
      all: {
        budget: 3_600,
        hunts: [{ budget: 600, options: { loss: 5 } }],
        run: { timeLimit: 60 },
      },
    },
  });
});

test("settings, fault options and check() accept units", () => {
  const { settings } = parseOptions(RUN_FLAGS, { settings: "lease-ms=2s,naptime=2s" });
  expect(settings).toEqual({ "lease-ms": "2000", naptime: "2s" });
  const { options } = FAULTS.find(({ name }) => name === "lost-response");
  expect(options.parse({ percent: "5%" })).toEqual({ percent: 5 });
  expect(timeoutMsOf({ checkerTimeout: "2m" })).toBe(120_000);
});
