import { expect, test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { twoPhaseCommit } from "../../../systems-under-test/transactions/two-phase-commit/system.ts";
import { parseMeasureFlags } from "../../cli/every-bug/measure-flags.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { RUN_DEFAULTS } from "../../run/plan/run-defaults.ts";
import { SIM_CAPABILITIES } from "../../simulator/cluster/sim-node-faults.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import { trialQueue } from "./trial-queue.ts";

const BUGS = twoPhaseCommit.bugs.filter(({ name }) =>
  ["vote-not-logged", "pre-commit-not-logged"].includes(name),
);
const flags = parseRunFlags({
  ...RUN_DEFAULTS,
  system: "two-phase-commit",
  testCount: 2,
  json: false,
});
const queue = (done: Parameters<typeof trialQueue>[4] = []) =>
  trialQueue(
    flags,
    7,
    { ...builtInOrGiven(flags, SYSTEMS), bugs: BUGS },
    { capabilities: SIM_CAPABILITIES },
    done,
  );
const argsOf = (tasks: ReturnType<typeof queue>) => tasks.map(({ args }) => args);

test("tries every bug with one seed before the next seed, under the bug's own conditions", () => {
  expect(queue().map(({ bug, seed }) => `${bug} ${seed}`)).toEqual([
    "vote-not-logged 7",
    "pre-commit-not-logged 7",
    "vote-not-logged 8",
    "pre-commit-not-logged 8",
  ]);
  const [first, second] = queue();
  expect(first?.conditions.workload).toBe("dirty-read");
  expect(second?.args.join(" ")).toBe(
    "run two-phase-commit -w bank --bug pre-commit-not-logged " +
      "--set protocol=three-phase --set suspect-after-ms=300 --time-limit 20 --seed 7",
  );
});

test("skips trials that the series has already completed", () => {
  const [first] = queue();
  if (first === undefined) throw new Error("there are two bugs");
  const done = {
    schema: 1,
    series: "",
    system: "two-phase-commit",
    outcome: "missed",
    reason: "",
    bug: first.bug,
    seed: first.seed,
    conditions: first.conditions,
    fingerprint: null,
    foundAfterMs: null,
    finishedAt: "",
    version: "",
  } as const;
  expect(argsOf(queue([done]))).toEqual(argsOf(queue()).slice(1));
  const elsewhere = { ...done, conditions: { ...first.conditions, nodeCount: 3 } };
  expect(argsOf(queue([elsewhere]))).toEqual(argsOf(queue()));
});

test("rejects the measurement flags without --every-bug", () => {
  expect(parseMeasureFlags({ everyBug: false, resume: false })).toBe(null);
  expect(parseMeasureFlags({ everyBug: true, budget: "90" })).toEqual({
    everyBug: true,
    budget: 90,
    resume: false,
  });
  expect(() => parseMeasureFlags({ jobs: 2 })).toThrow("--jobs requires --every-bug");
  expect(() => parseMeasureFlags({ everyBug: true, jobs: "two" })).toThrow(/--jobs "two": /);
});
