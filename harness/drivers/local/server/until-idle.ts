import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { descendantsOf } from "../../common/vdso/descendants.ts";

const POLL_MS = 20;
const IDLE_POLLS = 3;
/** A program that computes without a break never looks idle. */
const LONGEST_WAIT_MS = 5_000;
const WAIT_WITHOUT_PROC_MS = 500;

/**
 * Waits until the descendants of this process have loaded their code, which shows when all their threads sleep. A
 * worker has no port to probe, and a kill that hits it while it is still loading would test nothing.
 */
export async function untilIdle(): Promise<void> {
  if (process.platform !== "linux") return sleep(WAIT_WITHOUT_PROC_MS);
  const deadline = performance.now() + LONGEST_WAIT_MS;
  for (let idle = 0; idle < IDLE_POLLS && performance.now() < deadline; ) {
    await sleep(POLL_MS);
    idle = descendantsOf(process.pid).some(isBusy) ? 0 : idle + 1;
  }
}

/** Whether a thread is running, waiting for a CPU, or waiting for the disk. */
function isBusy(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).some((thread) =>
      /\) [RD] /.test(readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8")),
    );
  } catch {
    // A thread or the process has just exited.
    return true;
  }
}
