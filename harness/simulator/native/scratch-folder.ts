import { spawn } from "node:child_process";
import { chmodSync, mkdtempSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The path of a Unix socket has at most 107 bytes. */
const MAX_TEMPORARY_PATH = 40;
/** Waits until the pipe closes, which the kernel does however this process ends. A dying server may still write. */
const CLEANER = 'read _; rm -rf "$0" || { sleep 1; rm -rf "$0"; }';

let root: string | undefined;

/** Creates a private, empty folder. It is removed when this process ends, even by `kill -9`. */
export function scratchFolder(prefix: string): string {
  root ??= createRoot();
  return mkdtempSync(join(root, `${prefix}-`));
}

function createRoot(): string {
  const parent = tmpdir().length > MAX_TEMPORARY_PATH ? "/tmp" : tmpdir();
  const path = mkdtempSync(join(parent, "faultline-sim-"));
  // A server that runs as another user must reach its own folder.
  chmodSync(path, 0o711);
  const child = spawn("/bin/sh", ["-c", CLEANER, path], {
    cwd: "/",
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  child.on("error", () => {}).unref();
  (child.stdin as Socket).on("error", () => {}).unref();
  return path;
}
