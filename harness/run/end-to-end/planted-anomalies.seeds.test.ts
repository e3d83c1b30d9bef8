import { describe, expect, test } from "vitest";
import { TWO_PHASE_BUGS } from "../../../systems-under-test/transactions/two-phase-commit/bugs.ts";
import { parseHuntFlags } from "../../cli/hunt/hunt-flags.ts";
import { huntPlans } from "../../hunt/independent-seeds/hunt-plan.ts";
import type { SimulatedRun } from "../../hunt/simulate.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { simulateBuiltIn } from "../testing/built-in.ts";

const TIMEOUT_MS = 120_000;
const MAX_SEEDS = 100;
/** The bugs that appear within a few seeds. `hunt two-phase-commit --every-bug` covers all of them. */
const QUICK = [
  "commit-on-timeout",
  "vote-not-logged",
  "locks-released-at-prepare",
  "no-vote-ignored",
  "recovery-presumes-commit",
  "commit-applied-twice",
  "participant-decides-alone",
  "reads-without-locks",
  "locks-lost-on-recovery",
  "prepared-wounded",
];

describe("the anomaly that clients see for a planted bug, without invariants", () => {
  test.each(TWO_PHASE_BUGS.filter(({ name }) => QUICK.includes(name)))(
    "$name: $seenAs",
    async ({ name, seenAs, workload }) => {
      const { fingerprint } = (await firstViolation([name], false)) ?? {};
      expect(fingerprint).toBe(`${workload}/${seenAs}`);
    },
    TIMEOUT_MS,
  );

  test("every bug declares its anomaly, and every name in QUICK exists", () => {
    expect(TWO_PHASE_BUGS.filter(({ seenAs }) => seenAs === undefined)).toEqual([]);
    const names = new Set(TWO_PHASE_BUGS.map(({ name }) => name as string));
    expect(QUICK.filter((name) => !names.has(name))).toEqual([]);
  });
});

test("with invariants, an invariant is violated before clients see the anomaly", async () => {
  const run = await firstViolation(["commit-applied-twice"], true);
  expect(run?.fingerprint).toBe("invariants/applied-twice");
});

/** The first violation that `faultline hunt` would find. */
async function firstViolation(
  bug: readonly string[],
  invariants: boolean,
): Promise<SimulatedRun | null> {
  const flags = parseHuntFlags({
    system: "two-phase-commit",
    bug,
    nemesis: "all",
    seeds: MAX_SEEDS,
    invariants,
    out: RUN_DEFAULTS.out,
    checkerTimeout: RUN_DEFAULTS.checkerTimeout,
    json: false,
    everyBug: false,
    everyConfiguration: false,
    keepGoing: false,
    shrink: false,
  });
  const planOf = huntPlans(flags, new Date(0));
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const run = await simulateBuiltIn(planOf(seed));
    if (run.fingerprint !== null) return run;
  }
  return null;
}
