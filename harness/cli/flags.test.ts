import fc from "fast-check";
import { expect, test } from "vitest";
import yargs from "yargs";
import { SYSTEMS } from "../../systems-under-test/registry.ts";
import { huntPlans } from "../hunt/independent-seeds/hunt-plan.ts";
import { HUNT_FLAGS } from "../options/hunt-options.ts";
import { flagOf } from "../options/option.ts";
import { RUN_FLAGS } from "../options/run-options.ts";
import { runArguments, runFlagsOf } from "../run/plan/run-request.ts";
import { huntCommand } from "./commands/hunt.ts";
import { replayCommand } from "./commands/replay.ts";
import { runCommand } from "./commands/run.ts";
import { parseHuntFlags } from "./hunt/hunt-flags.ts";
import { parseRunFlags } from "./run-flags.ts";
import { withServerVersion } from "./server-version.ts";

/** Declaring the flags takes longer than parsing a line. */
const parsers = new Map(
  [runCommand, huntCommand].map((it) => [
    it,
    it.builder(yargs().version(false)).strictOptions().fail(false),
  ]),
);
const argvOf = (command, line) => ({ ...parsers.get(command).parseSync(line), system: "raft-kv" });
const runWith = (line) => parseRunFlags(argvOf(runCommand, line));
const huntWith = (line) => parseHuntFlags(argvOf(huntCommand, line));
const plansOf = (line) => [1, 2, 3, 4, 5, 6].map(huntPlans(huntWith(line), new Date(0)));

test.each([
  "--faults kill --fault-interval 2 --unbounded-corruption",
  "--nemesis kill --nemesis-interval 2 --unbounded-damage",
])("run and hunt accept %s", (line) => {
  const expected = { faults: "kill", faultInterval: 2, unboundedCorruption: true };
  expect(runWith(line)).toMatchObject(expected);
  expect(huntWith(line).run).toMatchObject(expected);
});

test.each(["--budget 7", "--time-limit 7"])("hunt %s", (line) => {
  expect(huntWith(line)).toMatchObject({ timeLimitMs: 7_000, run: { faults: "all" } });
});

test.each([
  ["--node-count 101", "--node-count 101: the value must be a whole number from 1 to 100"],
  ["--nemesis-interval 0", "--nemesis-interval 0: the value must be a number of seconds from 0.1"],
  ["--on cloud", '--on "cloud": the value must be one of local, docker, kubernetes, sim'],
  ["--rate 1 --rate 2", "give only one value"],
  ["--set reads", '--set "reads": the value must be key=value'],
  ["--threshold recovery=2", "the value must be NAME=TIME"],
  ["--fail-on-log (", "Unterminated group"],
])("run %s is rejected with a sentence", (line, message) => {
  expect(() => runWith(line)).toThrow(message);
});

test.each([
  [runWith, RUN_FLAGS],
  [huntWith, HUNT_FLAGS],
])("no value of any flag gives Zod's text (%#)", (parse, table) => {
  for (const [name, option] of Object.entries(table))
    for (const value of option.isPositional || name === "bin" ? [] : ["-1", "x", "1e99", "0.5"])
      try {
        parse([`--${flagOf(name, option)}=${value}`]);
      } catch ({ message }) {
        expect(message).toMatch(/^--[\w-]+ \S+: the value must be /);
      }
});

test("the reproduce command gives the flags that it was made of", () => {
  const options = fc.record(
    {
      faults: fc.constantFrom("none", "kill:after=/a b/"),
      faultInterval: fc.constantFrom(0.5, 5),
      timeLimit: fc.constantFrom(3, 20),
      concurrency: fc.constantFrom(7, "3n"),
      loss: fc.constantFrom(0, 0.25),
      invariants: fc.boolean(),
      flipFlop: fc.boolean(),
      settings: fc.constant({ a: 1, b: "x,y", c: "" }),
      bugs: fc.subarray(["one", "two"]),
      thresholds: fc.constant({ recovery: "2s" }),
      failOnLog: fc.subarray([/^panic/i, "--oops", "404"]),
      partitionPort: fc.constantFrom(80, [80, 81]),
    },
    { requiredKeys: [] },
  );
  fc.assert(
    fc.property(options, (given) => {
      const flags = runFlagsOf({ system: "raft-kv", seed: 9, ...given });
      expect(runWith(runArguments(flags, 9, {}))).toEqual(flags);
    }),
    { numRuns: 30 },
  );
});

test("a hunt keeps the values that are given, and its reproduce command has them", () => {
  const plans = plansOf("--fault-interval 5 --rate 200 --concurrency 1n --loss 1 --no-invariants");
  for (const plan of plans)
    expect(plan).toMatchObject({
      nemesisIntervalMs: 5_000,
      rate: 200,
      concurrency: plan.nodes.length,
      lossPpm: 10_000,
      ignoresInvariants: true,
    });
  expect(new Set(plans.map(({ keyCount }) => keyCount)).size).toBeGreaterThan(1);
  expect(plansOf(plans[0].reproduce.split(" ").slice(4))).toEqual(plans);
});

test("a hunt varies the mean latency if only its distribution is given", () => {
  const latencies = plansOf("--latency-dist uniform").map(({ latency }) => latency);
  expect(latencies.map(({ meanMs }) => meanMs)).toEqual(plansOf("").map((it) => it.latency.meanMs));
  expect(new Set(latencies.map(({ kind }) => kind))).toEqual(new Set(["none", "uniform"]));
});

test.each([
  ["run", runCommand],
  ["hunt", huntCommand],
  ["replay", replayCommand],
])("%s --help puts every flag of the command in a group", async (_, command) => {
  const help = await command.builder(yargs([]).version(false).wrap(null)).getHelp();
  const ungrouped = /^Options:\n((?: .*\n)+)/m.exec(help)[1];
  expect(ungrouped.match(/--[\w-]+/g)).toEqual(["--help"]);
  expect(help).toMatch(/^Output:\n +--out/m);
});

const versionWith = (name, line) => {
  const system = SYSTEMS.find((it) => it.name === name);
  return parseRunFlags(withServerVersion("run", argvOf(runCommand, line), system)).settings;
};

test.each(["--version 3.10", "--version=3.10", "--server-version 3.10"])(
  "%s selects a version of the server, or is refused",
  (flag) => {
    expect(versionWith("etcd", `${flag} --set a=b`)).toEqual({ a: "b", version: "3.10" });
    expect(() => versionWith("raft-kv", flag)).toThrow("has no versions");
    expect(() => versionWith("etcd", `${flag} --set version=3.4`)).toThrow("contradicts");
  },
);
