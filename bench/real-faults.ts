import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { execa } from "execa";
import { faultRecords } from "../harness/core/faults/faults.ts";
import type { History } from "../harness/core/history/history.ts";
import { median } from "../harness/core/values/statistics.ts";
import { readHistory } from "../harness/history/histories.ts";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { causedElections } from "./support/etcd-elections.ts";
import { cpuMsOf } from "./support/tree-cpu.ts";

/** Compares the cost of faults and of a hunt on etcd with another build. README.md has the method. */
const [baseline, only = "", budget = 300] = process.argv.slice(2);
if (!baseline)
  throw new Error("Usage: real-faults.js BASELINE_FOLDER [docker|local|hunt] [BUDGET]");
const BUILDS = [path.resolve(baseline), packageRoot()];
const ETCD = "etcd --set version=3.5.36 --node-count 3";

for (const on of ["docker", "local"])
  for (const fault of ["partition", "pause"])
    await compare(
      `${on}, ${fault}`,
      `run ${ETCD} --on ${on} --faults ${fault} --fault-interval 1 --time-limit 25 --seed 1`,
    );
await compare(
  "hunt",
  `hunt ${ETCD} --on docker --faults partition,pause,kill --budget ${budget} --seed 7000`,
);

async function compare(what: string, command: string): Promise<void> {
  if (!what.startsWith(only)) return;
  const figures = new Map<string, number[]>();
  const add = (name: string, value: number) =>
    figures.set(name, [...(figures.get(name) ?? []), value]);
  for (const build of BUILDS) {
    const cwd = mkdtempSync(`${tmpdir()}/faultline-bench-`);
    const args = [`${build}/dist/harness/cli/main.js`, ...command.split(" ")];
    const startedMs = Date.now();
    const cpuMs = await cpuMsOf(async () => {
      const { exitCode, stdout } = await execa("node", args, { cwd, reject: false });
      if (exitCode !== 0) console.log(`${what}: ${build} exited with ${exitCode}.\n${stdout}`);
    });
    const minutes = (Date.now() - startedMs) / 60_000;
    const files = readdirSync(cwd, { recursive: true, encoding: "utf8" })
      .filter((file) => /seed\d+\/history\.jsonl$/.test(file))
      .map((file) => `${cwd}/${file}`);
    const reads = files.map((file) => readHistory(file, { format: "jsonl", keyIn: "field" }));
    const histories = await Promise.all(reads);
    const invoked = histories.flatMap(({ ops }) => ops.filter(({ type }) => type === "invoke"));
    add("ms for a fault", median(histories.flatMap(heldUpMs)) ?? Number.NaN);
    if (what === "hunt") {
      const elections = histories.flatMap((it, at) =>
        causedElections(path.dirname(files[at] ?? ""), it),
      );
      add("minutes", minutes);
      add("CPU ms for an operation", cpuMs / invoked.length);
      const succeeded = histories.flatMap(({ ops }) => ops.filter(({ type }) => type === "ok"));
      add("CPU ms for a successful operation", cpuMs / succeeded.length);
      add("elections a minute", elections.length / minutes);
      add(
        "chained share of them",
        elections.filter((it) => it.isChained).length / elections.length,
      );
    }
    rmSync(cwd, { recursive: true });
  }
  for (const [name, [before, now]] of figures) {
    if (before === undefined || now === undefined) continue;
    const [a, b, ratio] = [before, now, now / before].map((it) => it.toPrecision(3));
    console.log(`${what}, ${name}: baseline ${a}, this build ${b}, ratio ${ratio}`);
  }
}

/** For each partition or pause that took effect, the duration of its injection plus that of its heal. */
function heldUpMs(history: History): readonly number[] {
  const steps = faultRecords(history).map(({ op, record: { fault, outcome } }) => {
    const invoked = history.nemesisOps.findLast((it) => it.f === op.f && it.index < op.index);
    return { fault, outcome, ms: (op.time - (invoked ?? op).time) / 1e6 };
  });
  return steps.flatMap(({ fault, ms, outcome }, at) => {
    const heal = steps.slice(at + 1).find((it) => it.fault === fault && fault !== "kill");
    return outcome === "installed" && heal?.outcome === "healed" ? ms + heal.ms : [];
  });
}
