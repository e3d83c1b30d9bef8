// The changes of leader a minute that a hunt causes with partitions, pauses and kills, on Docker and in the simulator.
//
//   node dist/bench/sim-hunts.js BUDGET SERVER [FLAGS OF HUNT]

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { ELECTION_FLAGS, leaderChangesIn } from "./support/hunt-results.ts";

const [budget, ...server] = process.argv.slice(2);
if (!budget || server.length === 0) throw new Error("Usage: sim-hunts.js BUDGET SERVER [FLAGS]");

const docker = await changesPerMinute("docker");
const sim = await changesPerMinute("sim");
console.log(`The simulator makes ${(sim / docker).toFixed(1)} times as many changes a minute.`);

async function changesPerMinute(on: string): Promise<number> {
  const out = mkdtempSync(join(tmpdir(), "sim-hunts-"));
  try {
    const main = join(packageRoot(), "dist/harness/cli/main.js");
    const flags = [...`${ELECTION_FLAGS} --on ${on} --budget ${budget}`.split(" "), "--out", out];
    const hunt = await execa(process.execPath, [main, "hunt", ...server, ...flags], {
      reject: false,
    });
    if (hunt.exitCode === undefined || hunt.exitCode > 2) throw new Error(hunt.stderr);
    const changes = await leaderChangesIn(out);
    const { elapsedMs, valid } = JSON.parse(hunt.stdout);
    const minutes = elapsedMs / 60_000;
    console.log(`${on}: ${changes} changes in ${minutes.toFixed(2)} minutes (valid: ${valid})`);
    return changes / minutes;
  } finally {
    rmSync(out, { recursive: true });
  }
}
