import type * as Fs from "node:fs";
import { cpSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { NotTested } from "../../../core/verdicts/not-tested.ts";
import type { Machine } from "../../engine/incarnation.ts";
import { scratchFolder } from "../../native/scratch-folder.ts";
import { outside } from "../../nodejs/sim-process.ts";

export const SQLITE_LIMIT: NotTested = {
  kind: "simulator-limit",
  message:
    "Power loss and a full disk for SQLite: its files are not on the simulated disk, so a power loss keeps every commit.",
  hint: "Use --on docker to test them.",
};

const MEMORY = ":memory:";

/** The real folder of each node that has opened a database file. Each run has new machines, and so new folders. */
const folders = new WeakMap<Machine, string>();

/**
 * Translates the name of a database into a real file. The simulated disk gets an empty file in its place, whose inode
 * identifies the real one. A program can therefore look for its database, rename it and delete it.
 * @param fs the process's own module.
 */
export function realLocation(
  machine: Machine,
  fs: typeof Fs,
  location: string,
  mayCreate: boolean,
): string {
  const [, encoded, query = ""] = /^file:(?:\/\/[^/]*)?([^?#]*)(\?[^#]*)?/.exec(location) ?? [];
  const path = encoded === undefined ? location : decodeURIComponent(encoded);
  // A named database in memory would be shared by all nodes and seeds.
  if (path === "" || path === MEMORY || /\bmode=memory\b/.test(query)) return MEMORY;
  const folder = folders.get(machine) ?? outside(() => scratchFolder("sqlite"));
  folders.set(machine, folder);
  let real: string;
  try {
    const descriptor = fs.openSync(path, mayCreate && !/\bmode=r[ow]\b/.test(query) ? "a+" : "r");
    fs.fsyncSync(descriptor);
    real = join(folder, `${fs.fstatSync(descriptor).ino}.db`);
    fs.closeSync(descriptor);
    // The project may ship a database with data.
    if (!existsSync(real)) writeFileSync(real, fs.readFileSync(path));
  } catch {
    // SQLite reports this in its own words.
    real = join(folder, "missing", "database");
  }
  return encoded === undefined ? real : `file:${real}${query}`;
}

/** Leaves the node's files to a connection that cannot be closed, and continues with a copy that has no locks. */
export function abandonFiles(machine: Machine): void {
  const old = folders.get(machine);
  if (old === undefined) return;
  const folder = outside(() => scratchFolder("sqlite"));
  outside(() => cpSync(old, folder, { recursive: true }));
  removeDatabases(machine);
  folders.set(machine, folder);
}

export function hasDatabases(machine: Machine): boolean {
  return folders.has(machine);
}

/** Call this after the run. */
export function removeDatabases(machine: Machine): void {
  const folder = folders.get(machine);
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
}
