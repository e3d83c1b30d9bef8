import { execFileSync } from "node:child_process";
import { mkdtempSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface SmallDisk {
  readonly path: string;
  makeReadOnly(): void;
  remove(): void;
}

/** Why tests cannot mount a disk on this machine, or null if they can. */
export function whyNoDisks(): string | null {
  if (process.platform !== "linux") return "needs Linux";
  try {
    smallDisk(4_096).remove();
    return null;
  } catch {
    return "needs root, to mount a disk in memory";
  }
}

/** Mounts a tmpfs of this size. */
export function smallDisk(bytes: number): SmallDisk {
  const path = mkdtempSync(join(tmpdir(), "faultline-disk-"));
  const mount = (...args: string[]) => execFileSync("mount", args, { stdio: "pipe" });
  try {
    mount("-t", "tmpfs", "-o", `size=${bytes}`, "tmpfs", path);
  } catch (thrown) {
    rmdirSync(path);
    throw thrown;
  }
  return {
    path,
    makeReadOnly: () => void mount("-o", "remount,ro", path),
    remove() {
      execFileSync("umount", ["--lazy", path], { stdio: "pipe" });
      rmdirSync(path);
    },
  };
}
