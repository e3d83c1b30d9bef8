import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { parseArgs } from "node:util";
import { modelOutcomesOf } from "../harness/checkers/run/model-outcomes.ts";
import type { VerdictDocument } from "../harness/core/verdicts/verdict-document.ts";
import { configurationsOn, serverVersionOf } from "../harness/drivers/server-version.ts";
import { traitsOf } from "../harness/system/node-traits.ts";
import type { Configuration, System } from "../harness/system/system.ts";
import { SYSTEMS } from "../systems-under-test/registry.ts";
import {
  anomaliesIn,
  argumentsOf,
  runServerConfiguration,
} from "../systems-under-test/servers/testing/run-configuration.ts";

/**
 * Runs each configuration of the third-party servers repeatedly, and prints the table for the servers' README. Each result
 * is appended to a file, and runs that are already in the file are skipped.
 *
 *     node dist/bench/servers.js redis nats --runs 10
 */
interface Trial {
  readonly args: string;
  readonly seed: number;
  readonly valid: boolean | "unknown";
  readonly reason: string;
  readonly anomalies: readonly string[];
  readonly broken: readonly string[];
}

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "10" },
    jobs: { type: "string", default: "2" },
    on: { type: "string", default: "local" },
    file: { type: "string", default: "results/servers.jsonl" },
  },
});

const driver = values.on === "docker" ? "docker" : "local";
const measured = SYSTEMS.filter((system) =>
  positionals.length === 0 ? traitsOf(system).server !== null : positionals.includes(system.name),
).flatMap((system) =>
  configurationsOn(system, driver).map((configuration) => ({ system, configuration })),
);

const known = readTrials();
const wanted = measured.flatMap(({ configuration, system }) =>
  Array.from({ length: Number(values.runs) }, (_, at) => ({
    args: [...argumentsOf(system, configuration), ...onDriver()],
    seed: at + 1,
  })),
);
const missing = wanted.filter(
  ({ args, seed }) => !known.some((it) => it.args === args.join(" ") && it.seed === seed),
);
mkdirSync(dirname(values.file), { recursive: true });
await Promise.all(Array.from({ length: Number(values.jobs) }, work));
const trials = readTrials();
const rows = measured.map(({ configuration, system }) => rowOf(system, configuration));
process.stdout.write(
  `| server | setting | claimed | held | broke | command |\n|---|---|---|---|---|---|\n${rows.join("")}`,
);

async function work(): Promise<void> {
  for (let next = missing.shift(); next !== undefined; next = missing.shift()) {
    const { args, seed } = next;
    const verdict = await runServerConfiguration([...args, "--seed", String(seed)]).catch(
      asUnknown,
    );
    const { reason, valid } = verdict;
    const { models } = modelOutcomesOf(verdict.checkers);
    const broken = Object.keys(models).filter((model) => models[model] === false);
    const anomalies = anomaliesIn(verdict);
    const trial: Trial = { args: args.join(" "), seed, valid, reason, anomalies, broken };
    appendFileSync(values.file, `${JSON.stringify(trial)}\n`);
    process.stderr.write(`${trial.args} --seed ${seed}: ${valid}, ${anomalies.join(" ")}\n`);
  }
}

/** Records a run that threw as unknown, so that one server that fails to start does not stop the others. */
function asUnknown(thrown: Error): Pick<VerdictDocument, "checkers" | "reason" | "valid"> {
  return { valid: "unknown", reason: thrown.message, checkers: {} };
}

function rowOf(system: System, configuration: Configuration): string {
  const { breaks, settings, shows, workload } = configuration;
  const args = [...argumentsOf(system, configuration), ...onDriver()].join(" ");
  const own = trials.filter((trial) => trial.args === args && trial.seed <= Number(values.runs));
  const version = serverVersionOf(system, settings, driver);
  const claimed = system.claimOf(settings, workload, version).models?.join(", ") ?? "nothing";
  const share = (found: (trial: Trial) => boolean): string =>
    `${own.filter(found).length} of ${own.length}`;
  const broke = [
    ...(shows === undefined ? [] : [`${shows}: ${share((it) => it.anomalies.includes(shows))}`]),
    ...breaks.map((model) => `${model}: ${share(({ broken }) => broken.includes(model))}`),
  ];
  const set = Object.entries(settings).map((pair) => `\`${pair.join("=")}\``);
  const cells = [
    `[${system.name}](${system.name}/README.md)`,
    set.join(", "),
    claimed,
    heldIn(own),
    broke.join("; "),
    `\`faultline ${args}\``,
  ];
  return `| ${cells.join(" | ")} |\n`;
}

function heldIn(own: readonly Trial[]): string {
  const held = own.filter(({ valid }) => valid === true).length;
  const unknown = own.filter(({ valid }) => valid === "unknown").length;
  return `${held} of ${own.length}${unknown === 0 ? "" : `, ${unknown} unknown`}`;
}

function onDriver(): readonly string[] {
  return values.on === "local" ? [] : ["--on", values.on];
}

function readTrials(): readonly Trial[] {
  if (!existsSync(values.file)) return [];
  const lines = readFileSync(values.file, "utf8").split("\n").filter(Boolean);
  return lines.map((line) => JSON.parse(line));
}
