import { constants, type Dirent, type Stats } from "node:fs";
import { posix as path } from "node:path";
import { checkOwner, encodeName, modeOf, optionsOf, pathOf, timeMsOf } from "./arguments.ts";
import type { Steps } from "./file-host.ts";
import { Directory, type Inode, Symlink } from "./inodes.ts";
import { type OpenFiles, UMASK } from "./open-files.ts";
import { direntOf, statsOf } from "./stats.ts";
import { Errno, systemCall } from "./system-error.ts";

// The operations of `node:fs` on paths and directories. Each is named after its function in `node:fs`, and takes the same
// arguments after the first.

/** Permissions are stored but not enforced, as for the root user, who can execute only files with an execute bit. */
export function access(files: OpenFiles, at: unknown, mode?: unknown): Steps<void> {
  return onPath("access", at, (name) => {
    const { inode } = files.existing(name, true);
    if (Number(mode) & constants.X_OK && inode.kind === "file" && !(inode.mode & 0o111))
      throw new Errno("EACCES");
  });
}

export const stat = statOperation("stat", true);
export const lstat = statOperation("lstat", false);
export const chown = ownerOperation("chown", true);
export const lchown = ownerOperation("lchown", false);
export const utimes = timesOperation("utime", true);
export const lutimes = timesOperation("lutime", false);

export function chmod(files: OpenFiles, at: unknown, mode: unknown): Steps<void> {
  return onPath("chmod", at, (name) => {
    files.existing(name, true).inode.mode = modeOf(mode, 0) & 0o7777;
  });
}

export function mkdir(files: OpenFiles, at: unknown, given?: unknown): Steps<string | undefined> {
  const options = typeof given === "object" ? optionsOf(given) : { mode: modeOf(given, 0o777) };
  const create = (name: string): void => {
    const directory = new Directory(modeOf(options.mode, 0o777) & ~UMASK, files.host.nowMs());
    files.volume.link(files.find(name, false), directory);
    files.host.onCall?.("mkdir", name);
  };
  /** Returns the first directory that it creates. */
  const createAll = (name: string): string | undefined => {
    const inode = inodeOrNothing(files, name, true);
    if (inode?.kind === "directory") return undefined;
    const parent = path.dirname(name);
    const first = inodeOrNothing(files, parent, true) ? undefined : createAll(parent);
    create(name);
    return first ?? name;
  };
  return onPath("mkdir", at, (name) => (options.recursive ? createAll(name) : void create(name)));
}

/** The name ends in the lowest unused number instead of six random characters. */
export function mkdtemp(files: OpenFiles, at: unknown, given?: unknown): Steps<string | Buffer> {
  return onPath("mkdtemp", `${pathOf(at)}XXXXXX`, (template) => {
    for (let number = 0; ; number++) {
      const name = template.slice(0, -6) + String(number).padStart(6, "0");
      const entry = files.find(name, false);
      if (entry.inode !== undefined) continue;
      files.volume.link(entry, new Directory(0o700, files.host.nowMs()));
      return encodeName(name, optionsOf(given));
    }
  });
}

export function readdir(
  files: OpenFiles,
  at: unknown,
  given?: unknown,
): Steps<(string | Buffer | Dirent)[]> {
  const options = optionsOf(given);
  return onPath("scandir", at, (name) => {
    const { inode } = files.existing(name, true);
    if (inode.kind !== "directory") throw new Errno("ENOTDIR");
    const found: (string | Buffer | Dirent)[] = [];
    const pending: (readonly [string, Directory])[] = [["", inode]];
    for (const [prefix, directory] of pending) {
      const parentPath = prefix === "" ? name : path.join(name, prefix);
      const entries = [...files.volume.entriesOf(directory)].sort(([a], [b]) => (a < b ? -1 : 1));
      for (const [child, one] of entries) {
        const relative = path.join(prefix, child);
        if (options.recursive && one.kind === "directory") pending.push([relative, one]);
        if (options.withFileTypes)
          found.push(direntOf(one, encodeName(child, options), parentPath));
        else found.push(encodeName(relative, options));
      }
    }
    return found;
  });
}

export function rmdir(files: OpenFiles, at: unknown, given?: unknown): Steps<void> {
  return onPath("rmdir", at, (name) => {
    const entry = files.existing(name, false);
    if (!optionsOf(given).recursive || entry.inode.kind !== "directory")
      requireEmptyDirectory(files, entry.inode);
    files.volume.unlink(entry);
  });
}

export function unlink(files: OpenFiles, at: unknown): Steps<void> {
  return onPath("unlink", at, (name) => {
    const entry = files.existing(name, false);
    if (entry.inode.kind === "directory") throw new Errno("EISDIR");
    files.host.change("unlink", name, () => files.volume.unlink(entry));
  });
}

export function rm(files: OpenFiles, at: unknown, given?: unknown): Steps<void> {
  const { force, recursive } = optionsOf(given);
  return onPath("lstat", at, (name) => {
    if (force && inodeOrNothing(files, name, false) === undefined) return;
    const entry = files.existing(name, false);
    if (entry.inode.kind === "directory" && !recursive) {
      const error = new Error(`Path is a directory: rm returned EISDIR (is a directory) ${name}`);
      throw Object.assign(error, { code: "ERR_FS_EISDIR", syscall: "rm", path: name });
    }
    files.host.change("unlink", name, () => files.volume.unlink(entry));
  });
}

export function rename(files: OpenFiles, from: unknown, to: unknown): Steps<void> {
  return onPaths("rename", from, to, (oldName, newName) => {
    const [source, target] = [files.find(oldName, false), files.find(newName, false)];
    if (source.inode === undefined) throw new Errno("ENOENT");
    if (source.path.startsWith(`${target.path}/`)) throw new Errno("ENOTEMPTY");
    if (source.inode === target.inode) return;
    if (source.inode.kind === "directory") {
      if (target.path.startsWith(`${source.path}/`)) throw new Errno("EINVAL");
      if (target.inode) requireEmptyDirectory(files, target.inode);
    } else if (target.inode?.kind === "directory") throw new Errno("EISDIR");
    files.host.change(
      "rename",
      newName,
      () => files.volume.rename(source, target),
      `from ${source.path}`,
    );
  });
}

export function link(files: OpenFiles, from: unknown, to: unknown): Steps<void> {
  return onPaths("link", from, to, (oldName, newName) => {
    const { inode } = files.existing(oldName, false);
    const entry = files.find(newName, false);
    if (inode.kind === "directory" && entry.inode === undefined) throw new Errno("EPERM");
    files.volume.link(entry, inode);
  });
}

export function symlink(files: OpenFiles, from: unknown, to: unknown): Steps<void> {
  return onPaths("symlink", from, to, (target, name) =>
    files.volume.link(files.find(name, false), new Symlink(target, files.host.nowMs())),
  );
}

export function readlink(files: OpenFiles, at: unknown, given?: unknown): Steps<string | Buffer> {
  return onPath("readlink", at, (name) => {
    const { inode } = files.existing(name, false);
    if (inode.kind !== "symlink") throw new Errno("EINVAL");
    return encodeName(inode.target, optionsOf(given));
  });
}

export function realpath(files: OpenFiles, at: unknown, given?: unknown): Steps<string | Buffer> {
  return onPath("realpath", at, (name) =>
    encodeName(files.existing(name, true).path, optionsOf(given)),
  );
}

function statOperation(syscall: string, follow: boolean) {
  return (files: OpenFiles, at: unknown, given?: unknown): Steps<Stats | undefined> =>
    onPath(syscall, at, (name) => {
      const { bigint = false, throwIfNoEntry = true } = optionsOf(given);
      if (!throwIfNoEntry && !inodeOrNothing(files, name, follow)) return undefined;
      const { inode } = files.existing(name, follow);
      return statsOf(inode, files.volume.numberOf(inode), bigint);
    });
}

function ownerOperation(syscall: string, follow: boolean) {
  return (files: OpenFiles, at: unknown, uid: unknown, gid: unknown): Steps<void> => {
    checkOwner(uid, gid);
    return onPath(syscall, at, (name) => void files.existing(name, follow));
  };
}

function timesOperation(syscall: string, follow: boolean) {
  return (files: OpenFiles, at: unknown, atime: unknown, mtime: unknown): Steps<void> =>
    onPath(syscall, at, (name) => {
      const times = { atimeMs: timeMsOf(atime), mtimeMs: timeMsOf(mtime) };
      Object.assign(files.existing(name, follow).inode, times);
    });
}

function inodeOrNothing(files: OpenFiles, name: string, follow: boolean): Inode | undefined {
  try {
    return files.find(name, follow).inode;
  } catch (thrown) {
    if (thrown instanceof Errno && thrown.code === "ENOENT" && name !== "") return undefined;
    throw thrown;
  }
}

function requireEmptyDirectory(files: OpenFiles, inode: Inode): void {
  if (inode.kind !== "directory") throw new Errno("ENOTDIR");
  if (files.volume.entriesOf(inode).size > 0) throw new Errno("ENOTEMPTY");
}

function* onPath<T>(syscall: string, at: unknown, call: (name: string) => T): Steps<T> {
  const name = pathOf(at);
  yield "io";
  return systemCall(syscall, [name], () => call(name));
}

function* onPaths(
  syscall: string,
  from: unknown,
  to: unknown,
  call: (from: string, to: string) => void,
): Steps<void> {
  const names = [pathOf(from), pathOf(to)] as const;
  yield "io";
  systemCall(syscall, names, () => call(...names));
}
