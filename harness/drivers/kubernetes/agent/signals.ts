import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { errorCodeOf } from "../../../core/errors.ts";
import type { Signal, Signaled } from "./protocol.ts";

interface Process {
  readonly pid: number;
  readonly state: string;
  /** The container's first process, whose parent is outside the pod. */
  readonly isFirst: boolean;
}

const POLL_MS = 10;

const HAS_TAKEN_EFFECT: Readonly<Record<Signal, (process: Process) => boolean>> = {
  SIGKILL: () => false,
  SIGTERM: () => false,
  SIGSTOP: ({ state }) => state === "T",
  SIGCONT: ({ state }) => state !== "T",
};

/**
 * Signals the processes of a container in this pod, which must share its process namespace. SIGTERM goes once to the
 * first process, as from the kubelet. Other signals are repeated for all processes, which may be forking.
 */
export async function signalContainer(
  containerId: string,
  signal: Signal,
  waitMs: number,
): Promise<Signaled> {
  const deadlineMs = performance.now() + waitMs;
  const before = processesOf(containerId);
  let targets = before.filter(({ isFirst }) => isFirst || signal !== "SIGTERM");
  for (;;) {
    for (const { pid } of targets) ifAlive(() => process.kill(pid, signal));
    await sleep(POLL_MS);
    const left = processesOf(containerId);
    const waiting = left.filter((it) => !HAS_TAKEN_EFFECT[signal](it));
    if (waiting.length === 0 || performance.now() > deadlineMs)
      return { found: before.length, states: left.map(({ state }) => state) };
    targets = signal === "SIGTERM" ? [] : waiting;
  }
}

/** Container runtimes name a container's cgroup after its id. */
function processesOf(containerId: string): readonly Process[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.flatMap(
    (pid) =>
      ifAlive(() => {
        if (!readFileSync(`/proc/${pid}/cgroup`, "utf8").includes(containerId)) return [];
        const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
        const [state = "", parent] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
        return state === "Z" ? [] : [{ pid, state, isFirst: parent === "0" }];
      }) ?? [],
  );
}

function ifAlive<T>(action: () => T): T | null {
  try {
    return action();
  } catch (thrown) {
    const code = errorCodeOf(thrown);
    if (code === "ESRCH" || code === "ENOENT") return null;
    throw thrown;
  }
}
