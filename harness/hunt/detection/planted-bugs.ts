import { dirname, join } from "node:path";
import type { Plan } from "../../core/plans/plan.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { packageRoot } from "../../node/compiled-entry.ts";
import type { PlantedBug } from "../../report/run-data.ts";
import type { Case } from "../../run/case.ts";
import { runsBeside } from "../../run/folder/list-runs.ts";
import type { RunFolder } from "../../run/folder/run-folder.ts";
import { MEASURED, readRates } from "./measured.ts";
import { areAlike, type DetectionRate, ratesOf, trialsLike } from "./rates.ts";
import { conditionsOf, readTrials, trialsFileIn } from "./trials.ts";

/** A sufficient sample, so that each run does not read thousands of run folders. */
const MAX_RUNS = 200;

/**
 * For each planted bug of the system, counts the similar runs that had the bug and those that found it. Sources, in
 * order: the last `faultline run --every-bug` in this results folder, the measurements shipped with Faultline, and
 * neighboring runs with the same faults and driver. Skipped for the runs of a hunt.
 */
export function plantedBugDetection(folder: RunFolder, testCase: Case): readonly PlantedBug[] {
  const { plan, system } = testCase;
  const { bugs } = system;
  if (plan.isOneOfMany || bugs.length === 0) return [];
  const rates = [...localRates(folder, plan), ...shippedRates(testCase)];
  const similarRuns = runsLike(folder, plan);
  // The verdict already shows whether this run's own bugs were found.
  const others = bugs.filter(({ name }) => !plan.bugs.includes(name));
  return others.map(({ name }) => {
    const rate = rates.find(({ bug }) => bug === name);
    if (rate) {
      const { found: caught, medianMs, runs } = rate;
      const isSimulated = rate.conditions.driver !== plan.driver;
      const known = { name, runs, caught, medianMs, setup: setupOf(rate, plan) };
      return isSimulated ? { ...known, isSimulated } : known;
    }
    const own = similarRuns.filter(({ bugs: planted }) => planted.includes(name));
    const caught = own.filter(({ valid }) => valid === false).length;
    return { name, runs: own.length, caught, medianMs: null, setup: "" };
  });
}

/** Rates measured in this results folder. An unreadable file is ignored, because it cannot affect the verdict. */
function localRates({ path }: RunFolder, plan: Plan): readonly DetectionRate[] {
  try {
    const trials = readTrials(trialsFileIn(dirname(dirname(path))));
    return ratesOf(trialsLike(trials, plan.system, conditionsOf(plan)));
  } catch {
    return [];
  }
}

/** Rates shipped with Faultline: those for this run's driver first, then those for the simulator. */
function shippedRates({ plan, system }: Case): readonly DetectionRate[] {
  if (system.config !== undefined) return [];
  const rates = readRates(join(packageRoot(), MEASURED, `${system.name}.json`));
  const own = conditionsOf(plan);
  return [own, { ...own, driver: "sim" as const }].flatMap((wanted) =>
    rates.filter(({ conditions }) => areAlike(conditions, wanted)),
  );
}

function runsLike(folder: RunFolder, plan: Plan) {
  const faults = [...plan.faults].sort().join();
  return runsBeside(folder, MAX_RUNS, Date.now()).filter(
    (run) =>
      run.state === "judged" &&
      run.driver === plan.driver &&
      [...run.faults].sort().join() === faults,
  );
}

function setupOf({ conditions }: DetectionRate, plan: Plan): string {
  const { settings, workload } = conditions;
  const set = Object.entries(settings)
    .filter(([name, value]) => plan.settings[name] !== value)
    .map((pair) => `--set ${shellWord(pair.join("="))}`);
  return [
    ...(workload === plan.workload ? [] : [`-w ${shellWord(workload)}`]),
    ...set,
    ...(conditions.driver === plan.driver ? [] : [`--on ${conditions.driver}`]),
  ].join(" ");
}
