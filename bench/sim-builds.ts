// The changes of leader for each CPU minute of a simulated hunt, on an older build and on this one at the same time.
//
//   node dist/bench/sim-builds.js OLD_BUILD BUDGET SERVER [FLAGS OF HUNT]

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { runInCgroup } from "./support/cgroup-cpu.ts";
import { ELECTION_FLAGS, leaderChangesIn } from "./support/hunt-results.ts";

const [old, budget, ...server] = process.argv.slice(2);
if (!old || server.length === 0)
  throw new Error("Usage: sim-builds.js OLD_BUILD BUDGET SERVER [FLAGS]");

const [before, now] = await Promise.all([changesPerMinute(old), changesPerMinute(packageRoot())]);
console.log(`This build makes ${(now / before).toFixed(1)} times as many changes a CPU minute.`);

async function changesPerMinute(build: string): Promise<number> {
  const out = mkdtempSync(join(tmpdir(), "sim-builds-"));
  try {
    const main = join(build, "dist/harness/cli/main.js");
    const flags = [
      ...`${ELECTION_FLAGS} --on sim --jobs 1 --budget ${budget}`.split(" "),
      "--out",
      out,
    ];
    const { cpuS, exitCode, stderr } = await runInCgroup([
      process.execPath,
      main,
      "hunt",
      ...server,
      ...flags,
    ]);
    if (exitCode === undefined || exitCode > 2) throw new Error(stderr);
    const changes = await leaderChangesIn(out);
    console.log(`${build}: ${changes} changes in ${cpuS.toFixed(0)} CPU s (exit code ${exitCode})`);
    return (60 * changes) / cpuS;
  } finally {
    rmSync(out, { recursive: true });
  }
}
