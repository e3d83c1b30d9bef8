import { spawn } from "node:child_process";
import { chmodSync, mkdtempSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The path of a Unix socket has at most 107 bytes. */
const MAX_TEMPORARY_PATH = 40;
/** Reads commands until the pipe closes, which the kernel does however this process ends. A dying server may still write. */
const CLEANER = 'eval "$(cat)"; rm -rf "$0" || { sleep 1; rm -rf "$0"; }';

let root: { readonly path: string; readonly cleaner: Socket } | undefined;

/** Creates a private, empty folder. It is removed when this process ends, even by `kill -9`. */
export function scratchFolder(prefix: string): string {
  root ??= createRoot();
  return mkdtempSync(join(root.path, `${prefix}-`));
}

/** Runs a shell command after this process has ended, and before its scratch folders are removed. */
export function runAfterExit(command: string): void {
  root ??= createRoot();
  root.cleaner.write(`${command}\n`);
}

function createRoot(): NonNullable<typeof root> {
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
  const cleaner = child.stdin as Socket;
  cleaner.on("error", () => {}).unref();
  return { path, cleaner };
}
