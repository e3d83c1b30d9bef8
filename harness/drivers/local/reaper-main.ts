import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "../../core/assert.ts";
import { environmentOf, processIds, processStartTicks } from "../common/process-state.ts";
import { killGroup } from "./kill-group.ts";
import { RUN_VARIABLE } from "./reaper.ts";

const HAS_PROC = existsSync("/proc/self/environ");
/** A node can start a child while it is being killed, so one scan is not enough. */
const MAX_SCANS = 40;
const SCAN_INTERVAL_MS = 25;
const EMPTY_SCANS = 3;

/** The process groups of running nodes, with each leader's start time to detect pid reuse. */
const groups = new Map<number, string | null>();

const [runId] = process.argv.slice(2);
assert(runId !== undefined && runId !== "", "the reaper needs a run id as its argument");

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
const lines = createInterface({ input: process.stdin });
lines.on("line", (line) => {
  const groupId = Number(line.slice(1));
  assert(Number.isSafeInteger(groupId) && groupId > 1, `not a process group: ${line}`);
  if (line.startsWith("+")) groups.set(groupId, processStartTicks(groupId));
  else groups.delete(groupId);
});
lines.once("close", () => void reap(runId));

/** Kills the registered groups, then any other process that has the run's marker in its environment. */
async function reap(run: string): Promise<void> {
  for (const [groupId, startTicks] of groups) {
    if (processStartTicks(groupId) === startTicks) killGroup(groupId);
  }
  let quiet = 0;
  for (let scan = 0; HAS_PROC && scan < MAX_SCANS && quiet < EMPTY_SCANS; scan++) {
    const pids = markedProcesses(`${RUN_VARIABLE}=${run}`);
    quiet = pids.length === 0 ? quiet + 1 : 0;
    for (const pid of pids) kill(pid);
    await sleep(SCAN_INTERVAL_MS);
  }
}

/** All processes with `mark` in their environment. Linux only. Other users' processes are not visible. */
function markedProcesses(mark: string): readonly number[] {
  return processIds().filter((pid) => pid !== process.pid && environmentOf(pid).includes(mark));
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process is already gone, or the next scan will find it again.
  }
}
