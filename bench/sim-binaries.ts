// The CPU time for each election of etcd under steppers, and the memory of a long run. Needs etcd in the PATH.
//
//   node dist/bench/sim-binaries.js [BASELINE COMMAND...]
//
// The baseline is another simulator with a like load and like faults. It must print JSON with `elections` and `cpu`, in seconds.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { stepperFiles } from "../harness/simulator/stepper/build.ts";
import { EtcdWalk } from "./support/etcd-walk.ts";

const TICKS_PER_S = 100;
const EPISODES = 40;
const RUN = "run etcd --on sim --seed 1 --rate 25 --faults partition,pause,kill";

const ownSeconds = await measureWalk();
const [baseline, ...args] = process.argv.slice(2);
if (baseline) {
  const { cpu, elections } = JSON.parse(execFileSync(baseline, args, { encoding: "utf8" }));
  const ratio = (ownSeconds / (cpu / elections)).toFixed(2);
  console.log(
    `baseline: ${elections} elections in ${cpu} CPU s. Under the stepper, an election costs ${ratio} times as much.`,
  );
}
for (const seconds of [30, 300]) await measureRun(seconds);

/** Returns the CPU seconds for each election, including the start of all processes. */
async function measureWalk(): Promise<number> {
  stepperFiles();
  const walk = new EtcdWalk();
  await walk.run(EPISODES);
  const cpu = cpuSecondsOf(treeOf(process.pid));
  await walk.close();
  const virtual = (walk.world.nowUs / 1e6).toFixed(0);
  console.log(
    `walk: ${walk.elections} elections and ${walk.successes} responses in ${virtual} virtual s and ${cpu} CPU s`,
  );
  return cpu / walk.elections;
}

/** A whole command, which also has the shipped client, probes, a trace, checkers and a report. */
async function measureRun(seconds: number): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), "sim-binaries-"));
  const words = [
    join(packageRoot(), "dist/harness/cli/main.js"),
    ...`${RUN} --time-limit ${seconds}`.split(" "),
  ];
  const run = spawn(process.execPath, words, { cwd, stdio: "ignore" });
  const most = { cpu: 0, faultline: 0, stepper: 0 };
  const timer = setInterval(() => {
    const all = treeOf(run.pid ?? 0);
    const steppers = all.filter(({ name }) => name.startsWith("stepper"));
    most.cpu = Math.max(most.cpu, cpuSecondsOf(all));
    most.stepper = Math.max(most.stepper, ...steppers.map((it) => it.megabytes));
    if (steppers.length > 0) most.faultline = Math.max(most.faultline, all[0]?.megabytes ?? 0);
  }, 250);
  const [status] = await once(run, "exit");
  clearInterval(timer);
  const logs = ["n1", "n2", "n3"].map((it) =>
    readFileSync(join(cwd, "results/latest/nodes", it, "stderr.log"), "utf8"),
  );
  rmSync(cwd, { recursive: true });
  const elections = logs.join().split("became leader at").length - 1;
  const memory = `Faultline ${most.faultline.toFixed(0)} MB, a stepper ${most.stepper.toFixed(1)} MB`;
  console.log(
    `run of ${seconds} s: exit code ${status}, ${elections} elections in ${most.cpu} CPU s. Peak memory: ${memory}`,
  );
}

interface Usage {
  readonly name: string;
  /** Includes the children that the process has reaped. */
  readonly ticks: number;
  readonly megabytes: number;
}

function cpuSecondsOf(all: readonly Usage[]): number {
  return all.reduce((sum, it) => sum + it.ticks, 0) / TICKS_PER_S;
}

/** A process and its descendants. */
function treeOf(pid: number): readonly Usage[] {
  try {
    const [, name = "", rest = ""] =
      /\((.*)\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    const fields = rest.split(" ").map(Number);
    const ticks = fields.slice(11, 15).reduce((a, b) => a + b);
    const children = readdirSync(`/proc/${pid}/task`).flatMap((it) =>
      readFileSync(`/proc/${pid}/task/${it}/children`, "utf8").split(" ").filter(Boolean),
    );
    return [
      { name, ticks, megabytes: (fields[21] ?? 0) / 256 },
      ...children.flatMap((it) => treeOf(Number(it))),
    ];
  } catch {
    // It has just exited.
    return [];
  }
}
