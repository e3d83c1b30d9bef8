import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { freemem, platform, release } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../core/errors.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Registry } from "../../system/registry.ts";
import type { Finding } from "./finding.ts";

const MIN_FREE_BYTES = 500 * 1024 * 1024;

/** Checks the requirements that all drivers share. `out` is the results folder. */
export async function examineMachine(out: string, registry: Registry): Promise<readonly Finding[]> {
  return [node(), system(), build(registry), disk(out), memory(), await processControl()];
}

function node(): Finding {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  const isNewEnough = major > 20 || (major === 20 && minor >= 19);
  const message = `Node.js ${process.versions.node}`;
  return isNewEnough
    ? { name: "node", state: "ok", message }
    : { name: "node", state: "missing", message, fix: "Install Node.js 20.19 or later." };
}

function system(): Finding {
  const message = `${platform()} ${release()}`;
  if (platform() === "win32")
    return {
      name: "system",
      state: "missing",
      message,
      fix: "Use Linux or WSL: Windows has no SIGSTOP.",
    };
  if (existsSync("/proc/self/stat")) return { name: "system", state: "ok", message };
  const fix = "Faultline reads process states with ps instead, which is slower.";
  return { name: "system", state: "limited", message: `${message}, without /proc`, fix };
}

function build(registry: Registry): Finding {
  const missing = registry.filter((system) => {
    const { entry } = traitsOf(system);
    return entry !== null && !isCompiled(entry);
  });
  if (missing.length === 0)
    return { name: "build", state: "ok", message: "all systems are compiled" };
  const message = `not compiled: ${missing.map(({ name }) => name).join(", ")}`;
  return { name: "build", state: "missing", message, fix: "npm run build" };
}

function isCompiled(entry: string): boolean {
  try {
    return compiledEntry(entry) !== "";
  } catch {
    return false;
  }
}

function disk(out: string): Finding {
  try {
    mkdirSync(out, { recursive: true });
    const probe = mkdtempSync(join(out, ".doctor-"));
    const startMs = performance.now();
    writeFileSync(join(probe, "probe"), "probe", { flush: true });
    const syncMs = (performance.now() - startMs).toFixed(1);
    rmSync(probe, { recursive: true });
    const { bavail, bsize } = statfsSync(out);
    const message = `${out}: ${gigabytes(bavail * bsize)} free, a synced write takes ${syncMs} ms`;
    if (bavail * bsize >= MIN_FREE_BYTES) return { name: "disk", state: "ok", message };
    return {
      name: "disk",
      state: "limited",
      message,
      fix: "Free some disk space, or choose another folder with --out.",
    };
  } catch (thrown) {
    const message = `${out} cannot be written: ${messageOf(thrown)}`;
    return { name: "disk", state: "missing", message, fix: "Choose another folder with --out." };
  }
}

function memory(): Finding {
  return { name: "memory", state: "ok", message: `${gigabytes(freemem())} free` };
}

/** Starts a process group, then pauses, resumes and kills it, as the kill and pause faults do. */
async function processControl(): Promise<Finding> {
  const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], {
    detached: true,
    stdio: "ignore",
  });
  try {
    await once(child, "spawn");
    const group = -(child.pid as number);
    process.kill(group, "SIGSTOP");
    process.kill(group, "SIGCONT");
    process.kill(group, "SIGKILL");
    await once(child, "exit");
    return {
      name: "processes",
      state: "ok",
      message: "process groups can be paused, resumed and killed",
    };
  } catch (thrown) {
    const message = `process groups cannot be controlled: ${messageOf(thrown)}`;
    return {
      name: "processes",
      state: "missing",
      message,
      fix: "The kill and pause faults need permission to signal process groups.",
    };
  }
}

function gigabytes(bytes: number): string {
  return `${(bytes / 1024 ** 3).toFixed(1)} GB`;
}
