// Reads a node's real data folder, and makes it what a power loss has left. No program may run meanwhile.

import {
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { filesBelow } from "../../../cluster/server/data-files/snapshot.ts";
import { assertNever } from "../../../core/assert.ts";
import type { Entry, Loss, Removed } from "./unsynced-changes.ts";
import { BLOCK_BYTES, VersionedFile } from "./versioned-file.ts";

const CHUNK_BYTES = 64 * BLOCK_BYTES;
const ZEROS = Buffer.alloc(BLOCK_BYTES);
const PERMISSIONS = 0o7777;

type Files = Map<number, VersionedFile>;

/** The regular files of the folder, by inode. */
export function readFiles(folder: string): Files {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  const read = (path: string): VersionedFile => {
    const file = new VersionedFile(lstatSync(path).size);
    withFile(path, (fd) => {
      for (let at = 0; at < file.size; at += CHUNK_BYTES) {
        const size = readSync(fd, chunk.fill(0), 0, CHUNK_BYTES, at);
        for (let start = 0; start < size; start += BLOCK_BYTES) {
          const block = chunk.subarray(start, start + BLOCK_BYTES);
          if (!block.equals(ZEROS)) file.blocks.set((at + start) / BLOCK_BYTES, Buffer.from(block));
        }
      }
    });
    return file;
  };
  return new Map(
    [...pathsByInode(folder)].map(([inode, path]) => [inode, read(join(folder, path))]),
  );
}

/** The path of each file that has a name. */
export function pathsOf(folder: string, files: Files): ReadonlyMap<VersionedFile, string> {
  const paths = pathsByInode(folder);
  const named = [...files].filter(([inode]) => paths.has(inode));
  return new Map(named.map(([inode, file]) => [file, paths.get(inode) as string]));
}

/** Updates `files`, because a file that comes back has a new inode. Returns the path of each file that remains. */
export function applyLoss(
  folder: string,
  files: Files,
  loss: Loss,
): ReadonlyMap<VersionedFile, string> {
  const before = pathsOf(folder, files);
  const changed = [...loss.files].flatMap(([file, { blocks }]) => {
    const path = before.get(file);
    return path === undefined ? [] : [{ path: join(folder, path), file, blocks }];
  });
  // Files shrink first, so that there is room for those that come back.
  for (const { file, path } of changed)
    if (lstatSync(path).size !== file.size) withFile(path, (fd) => ftruncateSync(fd, file.size));
  for (const { blocks, file, path } of changed) writeBlocks(path, file, blocks);
  for (const entry of loss.entries.toReversed()) undo(folder, files, entry);
  const after = loss.entries.length > 0 ? pathsOf(folder, files) : before;
  for (const [inode, file] of files) if (!after.has(file)) files.delete(inode);
  return after;
}

/** The paths of an entry are valid again once all later entries are undone. */
function undo(folder: string, files: Files, entry: Entry): void {
  const at = (path: string): string => join(folder, path);
  switch (entry.kind) {
    case "created":
      // A folder can still hold sockets.
      rmSync(at(entry.path), { recursive: true, force: true });
      break;
    case "removed":
      bringBack(folder, files, entry.removed);
      break;
    case "renamed":
      renameSync(at(entry.path), at(entry.oldPath));
      if (entry.removed) bringBack(folder, files, entry.removed);
      break;
    case "exchanged": {
      const aside = at(".faultline-exchange");
      renameSync(at(entry.path), aside);
      renameSync(at(entry.oldPath), at(entry.path));
      renameSync(aside, at(entry.oldPath));
      break;
    }
    case "resized":
    case "zeroed":
      break;
    default:
      assertNever(entry);
  }
}

function bringBack(folder: string, files: Files, removed: Removed): void {
  const { file = new VersionedFile(), isLastName, mode, target } = removed;
  const path = join(folder, removed.path);
  const type = mode & constants.S_IFMT;
  rmSync(path, { force: true });
  const other = type === constants.S_IFREG && !isLastName && pathsOf(folder, files).get(file);
  if (other) linkSync(join(folder, other), path);
  else if (type === constants.S_IFLNK) symlinkSync(target, path);
  else if (type === constants.S_IFDIR) mkdirSync(path);
  else {
    writeFileSync(path, "");
    withFile(path, (fd) => ftruncateSync(fd, file.size));
    writeBlocks(path, file, [...file.blocks.keys()]);
    files.set(lstatSync(path).ino, file);
  }
  if (!other && type !== constants.S_IFLNK) chmodSync(path, mode & PERMISSIONS);
}

export function writeBlocks(
  path: string,
  { blocks, size }: VersionedFile,
  indexes: readonly number[],
): void {
  if (indexes.length === 0) return;
  const present = Buffer.alloc(BLOCK_BYTES);
  withFile(path, (fd) => {
    for (const index of indexes) {
      const offset = index * BLOCK_BYTES;
      const block = (blocks.get(index) ?? ZEROS).subarray(0, Math.max(0, size - offset));
      // Writing to a hole takes space, which a full disk lacks.
      readSync(fd, present, 0, block.length, offset);
      if (!block.equals(present.subarray(0, block.length)))
        writeSync(fd, block, 0, block.length, offset);
    }
  });
}

/** Works on a read-only file too. */
function withFile(path: string, work: (fd: number) => void): void {
  const { mode } = lstatSync(path);
  chmodSync(path, 0o600);
  const fd = openSync(path, "r+");
  try {
    work(fd);
  } finally {
    closeSync(fd);
    chmodSync(path, mode & PERMISSIONS);
  }
}

function pathsByInode(folder: string): ReadonlyMap<number, string> {
  return new Map(filesBelow(folder).map((path) => [lstatSync(join(folder, path)).ino, path]));
}
