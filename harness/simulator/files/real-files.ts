import fs from "node:fs";
import { tmpdir } from "node:os";
import { posix as path } from "node:path";
import { Directory, File, type Inode } from "./inodes.ts";

const { readdirSync, readFileSync, realpathSync, statSync } = fs;

/** Their contents describe the machine or are left over from other runs, so a node finds them empty. */
const HIDDEN = new Set(["/dev", "/proc", "/run", "/sys", "/tmp", "/var/tmp", tmpdir()]);

/**
 * The entries of a real directory as simulated inodes, whose contents are read on first use. Symbolic links are followed.
 * This is the only access to the real file system, and it only reads.
 * @param visible Paths that stay reachable even if they are in a temporary folder.
 */
export function realEntries(
  directory: string,
  visible: readonly string[],
): readonly (readonly [string, Inode])[] {
  const isHidden = HIDDEN.has(directory) && !visible.includes(directory);
  const names = isHidden ? namesToward(directory, visible) : namesIn(directory);
  return names.flatMap((name) => {
    const inode = realInode(path.join(directory, name));
    return inode === null ? [] : [[name, inode] as const];
  });
}

/** The paths, each also with its symbolic links resolved. */
export function withRealPaths(paths: readonly string[]): readonly string[] {
  return paths.flatMap((one) => [one, orNull(() => realpathSync(one)) ?? one]);
}

function namesToward(directory: string, visible: readonly string[]): readonly string[] {
  const inside = visible.filter((one) => one.startsWith(`${directory}/`));
  return [...new Set(inside.map((one) => one.slice(directory.length + 1).replace(/\/.*/, "")))];
}

function namesIn(directory: string): readonly string[] {
  return orNull(() => readdirSync(directory)) ?? [];
}

function realInode(real: string): Inode | null {
  const stats = orNull(() => statSync(real));
  if (stats?.isDirectory()) return Object.assign(new Directory(0o755), { unread: real });
  if (!stats?.isFile()) return null;
  return Object.assign(new File(stats.mode), { unread: () => readFileSync(real) });
}

/** What this user cannot read, such as a dangling link or another user's folder, does not exist for a node. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
