import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { errorCodeOf } from "../../core/errors.ts";

const HAS_PROC = existsSync("/proc/self/stat");
const POLL_MS = 5;

/** The state letter of a process as `ps` prints it (`R`, `S`, `T` stopped, `Z` zombie); null when it is gone. */
export function processState(pid: number): string | null {
  return HAS_PROC ? (procStat(pid)?.[0] ?? null) : psState(pid);
}

/** Process start time in clock ticks since boot, to detect pid reuse. Null if it is gone or there is no /proc. */
export function processStartTicks(pid: number): string | null {
  return procStat(pid)?.[19] ?? null;
}

/** The id of a process's parent. Null if the process is gone or there is no /proc. */
export function parentOf(pid: number): number | null {
  const parent = procStat(pid)?.[1];
  return parent === undefined ? null : Number(parent);
}

/** The ids of all processes. Linux only. */
export function processIds(): readonly number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** The `NAME=value` entries with which a process started. Empty if it is gone or belongs to another user. Linux only. */
export function environmentOf(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
  } catch {
    return [];
  }
}

/** Whether a process with this id exists, including zombies. A negative id refers to a process group. */
export function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (thrown) {
    return errorCodeOf(thrown) === "EPERM";
  }
}

/**
 * Signals a process group, and returns false if the group no longer exists. macOS returns EPERM for a group whose
 * processes have exited but have not been reaped yet.
 */
export function signalGroup(groupId: number, signal: NodeJS.Signals): boolean {
  try {
    process.kill(-groupId, signal);
    return true;
  } catch (thrown) {
    const code = errorCodeOf(thrown);
    if (code === "ESRCH" || (code === "EPERM" && process.platform === "darwin")) return false;
    throw thrown;
  }
}

/** Polls until `holds` returns true. Returns false after `timeoutMs`. */
export async function waitUntil(timeoutMs: number, holds: () => boolean): Promise<boolean> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let polls = 1; !holds(); polls++) {
    if (performance.now() >= deadlineMs) return false;
    await sleep(Math.min(polls, POLL_MS));
  }
  return true;
}

/** The fields of /proc/<pid>/stat from the state on. The name before them can contain spaces and parentheses. */
function procStat(pid: number): readonly string[] | null {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "utf8");
    return text.slice(text.lastIndexOf(")") + 2).split(" ");
  } catch {
    return null;
  }
}

function psState(pid: number): string | null {
  try {
    return (
      execFileSync("ps", ["-o", "stat=", "-p", String(pid)], { encoding: "utf8" }).trim()[0] ?? null
    );
  } catch {
    return null;
  }
}
