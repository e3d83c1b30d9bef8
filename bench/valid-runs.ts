import { join } from "node:path";
import { parseArgs } from "node:util";
import { trialOf } from "../harness/cli/every-bug/measure.ts";
import { liveTrials, simulatedTrials } from "../harness/cli/every-bug/trial-runner.ts";
import { parseRunFlags } from "../harness/cli/run-flags.ts";
import { openDriver } from "../harness/drivers/drivers.ts";
import { withBugConditions } from "../harness/hunt/detection/trial-queue.ts";
import { appendTrial, conditionsOf, readTrials } from "../harness/hunt/detection/trials.ts";
import { planOf } from "../harness/run/plan/plan.ts";
import { runArguments } from "../harness/run/plan/run-request.ts";
import { builtInOrGiven } from "../harness/system/find-system.ts";
import { SYSTEMS } from "../systems-under-test/registry.ts";

/**
 * Runs correct systems with the workloads, settings and faults that `faultline run --every-bug` uses for planted bugs,
 * so any violation is a false alarm. Each result is appended to a file, and runs that are already in the file are
 * skipped. Run folders are kept for runs that were not valid.
 *
 *     node dist/bench/valid-runs.js --runs 200
 *     node dist/bench/valid-runs.js raft-kv --runs 20 --nemesis all --time-limit 60 --node-count 3 --out results/all-faults
 */
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "200" },
    jobs: { type: "string", default: "2" },
    on: { type: "string", default: "local" },
    out: { type: "string", default: "results/valid-runs" },
    nemesis: { type: "string" },
    "node-count": { type: "string" },
    "time-limit": { type: "string" },
  },
});
const NOTHING = "nothing";
const names = positionals.length > 0 ? positionals : ["raft-kv", "quorum-kv", "two-phase-commit"];
const file = join(values.out, "runs.jsonl");
const series = new Date().toISOString();
const more = {
  ...(values.nemesis === undefined ? {} : { nemesis: values.nemesis }),
  ...(values["node-count"] === undefined ? {} : { nodeCount: values["node-count"] }),
  ...(values["time-limit"] === undefined ? {} : { timeLimit: values["time-limit"] }),
};

const setups = (await Promise.all(names.map(setupsOf))).flat();
const wanted = Array.from({ length: Number(values.runs) }, (_, run) => {
  const { capabilities, flags } = setups[run % setups.length] as (typeof setups)[number];
  const seed = 1 + run;
  const system = builtInOrGiven(flags, SYSTEMS);
  const plan = planOf(flags, seed, new Date(), capabilities, system);
  return {
    bug: NOTHING,
    seed,
    plan,
    conditions: conditionsOf(plan),
    args: runArguments(flags, seed, system),
  };
});
const keyOf = (system: string, seed: number, conditions: object): string =>
  JSON.stringify([system, seed, conditions]);
const keys = wanted.map(({ conditions, plan, seed }) => keyOf(plan.system, seed, conditions));
const known = new Set(
  readTrials(file).map(({ conditions, seed, system }) => keyOf(system, seed, conditions)),
);
const missing = wanted.filter((_, at) => !known.has(keys[at] as string));
await Promise.all(Array.from({ length: Number(values.jobs) }, work));

const trials = readTrials(file).filter(({ conditions, seed, system }) =>
  keys.includes(keyOf(system, seed, conditions)),
);
const count = (outcome: string): number =>
  trials.filter((trial) => trial.outcome === outcome).length;
process.stdout.write(
  `${trials.length} runs: ${count("missed")} valid, ${count("unknown")} unknown, ${count("found")} invalid\n`,
);
for (const { conditions, outcome, reason, seed, system } of trials)
  if (outcome !== "missed")
    process.stdout.write(
      `${verdictName(outcome)}: ${system} ${conditions.workload} seed ${seed}: ${reason}\n`,
    );

/** The distinct combinations of workload and settings that expose the system's planted bugs. */
async function setupsOf(name: string) {
  const system = SYSTEMS.find((it) => it.name === name);
  if (system === undefined)
    throw new Error(`Unknown system ${name}. Run "faultline list systems" to see the names.`);
  const common = parseRunFlags({ system: name, json: false, on: values.on, ...more });
  const { capabilities } = await openDriver(system, {
    on: common.on,
    settings: {},
    printStatus: (message) => process.stderr.write(`${message}\n`),
  });
  const found = new Map(
    system.bugs.map((bug) => {
      const flags = withBugConditions(common, bug);
      return [JSON.stringify([flags.workload, flags.settings]), { capabilities, flags }] as const;
    }),
  );
  return [...found.values()];
}

async function work(): Promise<void> {
  const runner =
    values.on === "sim" ? simulatedTrials() : liveTrials(values.out, "faultline.config.ts", series);
  for (let next = missing.shift(); next !== undefined; next = missing.shift()) {
    const result = await runner.run(next, new AbortController().signal);
    appendTrial(file, trialOf(next, result, { series, system: next.plan.system }));
    process.stderr.write(
      `${missing.length} left; ${verdictName(result.outcome)}: ${next.args.join(" ")}\n`,
    );
  }
  runner.stop();
}

function verdictName(outcome: string): string {
  return outcome === "found" ? "invalid" : outcome === "missed" ? "valid" : outcome;
}
