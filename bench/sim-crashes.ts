// The crashes a minute that a hunt makes of a store on bbolt, on Docker and in the simulator, and the cost of a simulated sync.
// Needs Go and Docker.
//
//   node dist/bench/sim-crashes.js [BUDGET SECONDS]

import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { runAlone } from "../harness/simulator/stepper/probe.ts";

const SYNCS = 20_000;
const [budget = "60"] = process.argv.slice(2);

const [small, large] = [1, 48].map((megabytes) => syncUs(megabytes));
console.log(
  `a write and its sync: ${small?.toFixed(0)} µs in a file of 1 MB, and ${large?.toFixed(0)} µs in one of 48 MB`,
);

const cwd = mkdtempSync(join(tmpdir(), "sim-crashes-"));
try {
  await setUp();
  const docker = await crashesPerMinute("docker");
  const sim = await crashesPerMinute("sim");
  console.log(`The simulator makes ${(sim / docker).toFixed(1)} times as many crashes a minute.`);
} finally {
  rmSync(cwd, { recursive: true });
}

/** The wall time of one small synced overwrite, without the time to create the file. */
function syncUs(megabytes: number): number {
  const timeMs = (count: number): number => {
    const overwrite = `dd if=/dev/urandom of=/data/f bs=50 count=${count} conv=notrunc oflag=dsync`;
    const script = `head -c ${megabytes}M /dev/urandom >/data/f; sync; ${overwrite}`;
    const startMs = performance.now();
    runAlone({ command: ["sh", "-c", script], env: {}, project: null });
    return performance.now() - startMs;
  };
  timeMs(SYNCS / 10);
  return (1_000 * (timeMs(SYNCS) - timeMs(0))) / SYNCS;
}

/** The store has the requests of the tutorial's engine, and so it can have its definition. */
async function setUp(): Promise<void> {
  cpSync(join(packageRoot(), "bench/fixtures/bbolt-store"), cwd, { recursive: true });
  const config = readFileSync(join(packageRoot(), "examples/go-engine/engine.config.ts"), "utf8");
  writeFileSync(join(cwd, "faultline.config.ts"), config.replace(/"--compact-every=\d+",/, ""));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(packageRoot(), join(cwd, "node_modules/faultline"));
  await execa("go", ["build", "-o", "bin/server", "."], { cwd, env: { CGO_ENABLED: "0" } });
  // The first start on Docker builds an image.
  await faultline("run engine --on docker --faults none --time-limit 1");
}

/** A crash point that crashes its node again in the recovery counts once. */
async function crashesPerMinute(on: string): Promise<number> {
  const startMs = performance.now();
  const stdout = await faultline(
    `hunt engine --on ${on} --faults power-loss,crash-point --budget ${budget} --seed 1 --json`,
  );
  const minutes = (performance.now() - startMs) / 60_000;
  const { faults } = JSON.parse(stdout).reached;
  console.log(`${on}: ${faults} crashes in ${minutes.toFixed(2)} minutes`);
  return faults / minutes;
}

async function faultline(command: string): Promise<string> {
  const main = join(packageRoot(), "dist/harness/cli/main.js");
  return (await execa(process.execPath, [main, ...command.split(" ")], { cwd })).stdout;
}
