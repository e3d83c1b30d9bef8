// The CPU cost of code coverage in a simulated hunt, as a ratio to --no-coverage on the same seeds.
//
//   node dist/bench/sim-coverage.js SEEDS SERVER [FLAGS OF HUNT]

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { harnessNotes } from "../harness/core/history/notes.ts";
import { readHistory } from "../harness/history/histories.ts";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { runInCgroup } from "./support/cgroup-cpu.ts";
import { runFiles } from "./support/hunt-results.ts";

const [seeds, ...server] = process.argv.slice(2);
if (!seeds || server.length === 0) throw new Error("Usage: sim-coverage.js SEEDS SERVER [FLAGS]");
const FLAGS = "--on sim --jobs 1 --keep-going --no-shrink --no-prune --json";

// This fills the caches.
await hunt("--seeds 1 --run-time 1");
// The speed of a shared machine drifts by more than the cost of coverage.
const [without, covering] = await Promise.all([
  hunt(`--seeds ${seeds} --no-coverage`),
  hunt(`--seeds ${seeds}`),
]);
if (!covering.codeCoverage?.covered) throw new Error("The hunt covered no line.");
const same = covering.hashes.filter((it) => without.hashes.includes(it)).length;
console.log(`Coverage takes ${(covering.cpuS / without.cpuS).toFixed(3)} times the CPU time.`);
console.log(`${same} of ${seeds} runs have the same hash. Only a JVM's hashes may differ.`);

async function hunt(flags: string) {
  const out = mkdtempSync(join(tmpdir(), "sim-coverage-"));
  try {
    const main = join(packageRoot(), "dist/harness/cli/main.js");
    const args = ["hunt", ...server, ...`${FLAGS} ${flags}`.split(" "), "--out", out];
    const { cpuS, exitCode, stderr, stdout } = await runInCgroup([process.execPath, main, ...args]);
    if (exitCode === undefined || exitCode > 2) throw new Error(stderr);
    const { codeCoverage, ops, seeds, valid } = JSON.parse(stdout);
    console.log(
      `${flags}: ${cpuS.toFixed(1)} CPU s, ${seeds} runs, ${ops.invoked} operations, ${codeCoverage?.covered ?? 0} lines (valid: ${valid})`,
    );
    return { codeCoverage, cpuS, hashes: await hashesIn(out) };
  } finally {
    rmSync(out, { recursive: true });
  }
}

async function hashesIn(out: string): Promise<readonly string[]> {
  const hashes = new Set<string>();
  for (const file of runFiles(out, "history.jsonl")) {
    const history = await readHistory(file, { format: "jsonl", keyIn: "field" });
    const hash = harnessNotes(history).find((it) => it.note === "finished")?.hash;
    if (hash) hashes.add(hash);
  }
  return [...hashes];
}
