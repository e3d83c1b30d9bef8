import { describe, expect, test } from "vitest";
import { modelOutcomesOf } from "../harness/checkers/run/model-outcomes.ts";
import { parseHuntFlags } from "../harness/cli/hunt/hunt-flags.ts";
import { random } from "../harness/core/random.ts";
import { huntPlans } from "../harness/hunt/independent-seeds/hunt-plan.ts";
import { isIdle } from "../harness/hunt/run-summary.ts";
import { simulateBuiltIn } from "../harness/run/testing/built-in.ts";
import { SERVICES } from "./registry.ts";

/** Seeds per configuration. `npm run test:nightly` uses hundreds. */
const SEEDS = Number(process.env.SYSTEM_SEEDS ?? 2);
/** The number of seeds to search for a violation when no seed is given. */
const MAX_SEEDS = Math.max(SEEDS, 60);
/** Faults can keep a cluster without a leader for the whole of a short run, which then tests nothing. */
const MAX_IDLE = Math.floor(SEEDS / 10);
/** Long enough to violate the models that most configurations do not guarantee. */
const RUN_TIME_S = 4;
/** A second of a Node.js service costs far more CPU time. */
const SERVICE_RUN_TIME_S = 1;

/** Of each other system, CI tests only the first planted bug, and the nightly run the rest. */
const ALL_BUGS_IN_CI = ["raft-kv", "quorum-kv", "two-phase-commit"];

/** Returns a function that builds each seed's plan as `faultline hunt` does. */
function plansOf(system, more) {
  const switches = { everyBug: false, everyConfiguration: false, keepGoing: false, shrink: false };
  const rest = { nemesis: "all", out: "results", checkerTimeout: 60, json: false };
  const flags = parseHuntFlags({ ...switches, ...rest, system: system.name, ...more });
  return huntPlans(flags, new Date(0));
}

/** A system without configurations is tested with its defaults under each workload. */
function configurationsOf({ configurations, workloads }) {
  if (configurations) return configurations;
  return workloads.map((workload) => ({ name: workload, settings: {}, workload, breaks: [] }));
}

/** Defines the tests that every built-in system passes. They simulate only its first configuration. */
export function testContract(system) {
  const configurations = configurationsOf(system);

  test("setting each listed default explicitly leaves the guarantee unchanged", () => {
    const listed = system.settings.map(({ initial, name }) => [name, initial]);
    for (const [name, initial] of listed)
      expect(system.claimOf({ [name]: initial })).toEqual(system.claimOf({}));
  });

  test("the settings that hunts sample are valid and never change the guarantee", () => {
    for (const { settings } of configurations)
      for (let seed = 0; seed < 50; seed++) {
        const drawn = system.drawSettings?.(random(seed, "settings"), 5) ?? {};
        expect(system.claimOf({ ...drawn, ...settings })).toEqual(system.claimOf(settings));
      }
  });

  testConfigurations(system, configurations.slice(0, 1));

  const inCi = ALL_BUGS_IN_CI.includes(system.name) ? system.bugs.length : 1;
  testBugs(system, system.bugs.slice(0, inCi), []);
  testBugs(system, system.bugs.slice(inCi), ["nightly"]);
}

function testBugs(system, bugs, tags) {
  const inOtherWorkloads = bugs.flatMap(({ name, otherWorkloads = {} }) =>
    Object.keys(otherWorkloads).map((workload) => ({
      name,
      flags: { workload, invariants: false },
    })),
  );
  test.each([...bugs, ...inOtherWorkloads])(
    "$name is found, and the same run is valid without the bug",
    { tags },
    async (bug) => {
      const { flags, found, name } = bug;
      const planOf = plansOf(system, { bug: [name], ...flags });
      const seeds = Array.from({ length: MAX_SEEDS }, (_, i) => i + 1);
      for (const seed of found ? [found.seed, ...seeds] : seeds) {
        const plan = planOf(seed);
        const { fingerprint } = await simulateBuiltIn(plan);
        if (fingerprint === null || (found && !fingerprint.endsWith(`/${found.as}`))) continue;
        const { reason, valid } = (await simulateBuiltIn({ ...plan, bugs: [] })).verdict;
        if (valid === "unknown") continue;
        expect(valid, reason).toBe(true);
        return;
      }
      expect.fail(
        `no seed found the bug; run faultline hunt ${system.name} --bug ${name} and update its seed`,
      );
    },
  );
}

/** Defines the tests of the configurations that `testContract` does not simulate. */
export function testOtherConfigurations(system) {
  const others = configurationsOf(system).slice(1);
  if (others.length > 0) describe(system.name, () => testConfigurations(system, others));
}

function testConfigurations(system, configurations) {
  const runTime = SERVICES.includes(system) ? SERVICE_RUN_TIME_S : RUN_TIME_S;
  test.each(configurations)(
    "$name: the guaranteed models hold, and the models expected to break do",
    async ({ breaks, faults, settings, workload }) => {
      const set = Object.entries(settings).map((pair) => pair.join("="));
      const nothingClaimed = faults && { nemesis: faults.join(), invariants: false };
      const planOf = plansOf(system, { set, workload, runTime, ...nothingClaimed });
      const unbroken = new Set(breaks);
      let idle = 0;
      for (let seed = 1; seed <= (unbroken.size > 0 ? MAX_SEEDS : SEEDS); seed++) {
        const { verdict } = await simulateBuiltIn(planOf(seed));
        const isExcused = isIdle(verdict) && ++idle <= MAX_IDLE;
        if (!faults && !isExcused)
          expect(verdict.valid, `${planOf(seed).reproduce}: ${verdict.reason}`).toBe(true);
        const { models } = modelOutcomesOf(verdict.checkers);
        for (const model of breaks) if (models[model] === false) unbroken.delete(model);
      }
      expect([...unbroken], `never broken in ${MAX_SEEDS} seeds`).toEqual([]);
    },
  );
}
