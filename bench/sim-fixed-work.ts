// The CPU time of one simulated run with a steady load: on an older build, on this one, and on this one in batches.
//
//   node dist/bench/sim-fixed-work.js OLD_BUILD SERVER [FLAGS OF RUN]

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inBatches } from "../harness/core/plans/stepper-policy.ts";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { runInCgroup } from "./support/cgroup-cpu.ts";

const FLAGS = "--on sim --seed 1 --faults none --rate 200 --concurrency 30 --time-limit 30".split(
  " ",
);
/** The longest that a hunt uses. */
const GRID_US = 12_000;

const [old, ...server] = process.argv.slice(2);
if (!old || server.length === 0)
  throw new Error("Usage: sim-fixed-work.js OLD_BUILD SERVER [FLAGS]");

const out = mkdtempSync(join(tmpdir(), "sim-fixed-work-"));
try {
  const before = await msPerOperation("before", old, ["run", ...server, ...FLAGS]);
  const now = await msPerOperation("now", packageRoot(), ["run", ...server, ...FLAGS]);
  const plan = latest("plan.json");
  plan.stepper.policy = inBatches(plan.stepper.policy, GRID_US);
  writeFileSync(join(out, "batches.json"), JSON.stringify(plan));
  const batched = await msPerOperation("in batches", packageRoot(), [
    "replay",
    join(out, "batches.json"),
  ]);
  const [plain, inTurns] = [now, batched].map((it) => (before / it).toFixed(2));
  console.log(`This build is ${plain} times as fast, and ${inTurns} times in batches.`);
} finally {
  rmSync(out, { recursive: true });
}

async function msPerOperation(
  name: string,
  build: string,
  args: readonly string[],
): Promise<number> {
  const main = join(build, "dist/harness/cli/main.js");
  const { cpuS, exitCode, stderr } = await runInCgroup([
    process.execPath,
    main,
    ...args,
    "--out",
    out,
  ]);
  if (exitCode !== 0) throw new Error(stderr);
  const { invoked } = latest("verdict.json").ops.total;
  console.log(`${name}: ${invoked} operations in ${cpuS.toFixed(1)} CPU s`);
  return (1_000 * cpuS) / invoked;
}

function latest(file: string) {
  return JSON.parse(readFileSync(join(out, "latest", file), "utf8"));
}
