import { constants, type Stats } from "node:fs";
import {
  buffersOf,
  bytesOf,
  checkedOptionsOf,
  checkOwner,
  flagsOf,
  integerOf,
  modeOf,
  optionsOf,
  pathOf,
  positionOf,
  rangeOf,
  throwIfAborted,
  timeMsOf,
} from "./arguments.ts";
import type { Steps } from "./file-host.ts";
import type { OpenFiles } from "./open-files.ts";
import { statsOf } from "./stats.ts";
import { systemCall } from "./system-error.ts";

// The operations of `node:fs` on file descriptors and file contents. Each is named after its function in `node:fs`, and
// takes the same arguments after the first.

export function* open(
  files: OpenFiles,
  path: unknown,
  flags?: unknown,
  mode?: unknown,
): Steps<number> {
  const [name, bits, permissions] = [pathOf(path), flagsOf(flags, "r"), modeOf(mode, 0o666)];
  yield "io";
  return systemCall("open", [name], () => files.open(name, bits, permissions));
}

export function close(files: OpenFiles, fd: unknown): Steps<void> {
  return onDescriptor("close", fd, (valid) => files.close(valid));
}

export function* read(
  files: OpenFiles,
  fd: unknown,
  buffer: unknown,
  ...rest: unknown[]
): Steps<number> {
  const { bytes, position } = rangeOf(buffer, rest);
  return yield* readv(files, fd, [bytes], position);
}

export function readv(
  files: OpenFiles,
  fd: unknown,
  buffers: readonly unknown[],
  position?: unknown,
): Steps<number> {
  const targets = buffersOf(buffers);
  const length = targets.reduce((sum, target) => sum + target.length, 0);
  return onDescriptor("read", fd, (valid) => {
    const bytes = files.read(valid, length, positionOf(position));
    return targets.reduce((copied, target) => copied + bytes.copy(target, 0, copied), 0);
  });
}

export function* write(
  files: OpenFiles,
  fd: unknown,
  data: unknown,
  ...rest: unknown[]
): Steps<number> {
  const { bytes, position } =
    typeof data === "string"
      ? { bytes: bytesOf(data, optionsOf(rest[1]).encoding), position: positionOf(rest[0]) }
      : rangeOf(data, rest);
  yield* onDescriptor("write", fd, (valid) => files.write(valid, bytes, position));
  if (files.syncsWrites(Number(fd))) yield* fsync(files, fd);
  return bytes.length;
}

export function writev(
  files: OpenFiles,
  fd: unknown,
  buffers: readonly unknown[],
  position?: unknown,
): Steps<number> {
  return write(files, fd, Buffer.concat(buffersOf(buffers)), { position });
}

export function* fsync(files: OpenFiles, fd: unknown): Steps<void> {
  const complete = yield* onDescriptor("fsync", fd, (valid) => files.startSync(valid));
  yield "sync";
  complete();
}

export const fdatasync = fsync;

export function ftruncate(files: OpenFiles, fd: unknown, size?: unknown): Steps<void> {
  const bytes = Math.max(0, Number(size ?? 0));
  return onDescriptor("ftruncate", fd, (valid) => files.truncate(valid, bytes));
}

export function fstat(files: OpenFiles, fd: unknown, options?: unknown): Steps<Stats> {
  return onDescriptor("fstat", fd, (valid) => {
    const inode = files.inodeOf(valid);
    return statsOf(inode, files.volume.numberOf(inode), optionsOf(options).bigint === true);
  });
}

export function fchmod(files: OpenFiles, fd: unknown, mode: unknown): Steps<void> {
  return onDescriptor("fchmod", fd, (valid) => {
    files.inodeOf(valid).mode = modeOf(mode, 0) & 0o7777;
  });
}

export function fchown(files: OpenFiles, fd: unknown, uid: unknown, gid: unknown): Steps<void> {
  checkOwner(uid, gid);
  return onDescriptor("fchown", fd, (valid) => void files.inodeOf(valid));
}

export function futimes(
  files: OpenFiles,
  fd: unknown,
  atime: unknown,
  mtime: unknown,
): Steps<void> {
  return onDescriptor("futime", fd, (valid) => {
    Object.assign(files.inodeOf(valid), { atimeMs: timeMsOf(atime), mtimeMs: timeMsOf(mtime) });
  });
}

export function* readFile(
  files: OpenFiles,
  file: unknown,
  given?: unknown,
): Steps<string | Buffer> {
  const options = checkedOptionsOf(given);
  const bytes = yield* withFile(files, file, options.flag ?? "r", undefined, (fd) => {
    throwIfAborted(options);
    return onDescriptor("read", fd, () => files.read(fd, Number.POSITIVE_INFINITY, null));
  });
  const { encoding } = options;
  return encoding && encoding !== "buffer" ? bytes.toString(encoding) : bytes;
}

export function* writeFile(
  files: OpenFiles,
  file: unknown,
  data: unknown,
  given?: unknown,
): Steps<void> {
  const options = checkedOptionsOf(given);
  const bytes = bytesOf(data, options.encoding);
  if (options.signal?.aborted) yield "io";
  throwIfAborted(options);
  yield* withFile(files, file, options.flag ?? "w", options.mode, function* (fd) {
    throwIfAborted(options);
    yield* write(files, fd, bytes);
    throwIfAborted(options);
    if (options.flush) yield* fsync(files, fd);
  });
}

export function appendFile(
  files: OpenFiles,
  file: unknown,
  data: unknown,
  given?: unknown,
): Steps<void> {
  const options = checkedOptionsOf(given);
  return writeFile(files, file, data, { ...options, flag: options.flag ?? "a" });
}

export function truncate(files: OpenFiles, path: unknown, size?: unknown): Steps<void> {
  return withFile(files, path, "r+", undefined, (fd) => ftruncate(files, fd, size));
}

export function* copyFile(
  files: OpenFiles,
  from: unknown,
  to: unknown,
  mode?: unknown,
): Steps<void> {
  const [source, target] = [pathOf(from), pathOf(to)];
  const flags = flagsOf(Number(mode) & constants.COPYFILE_EXCL ? "wx" : "w", "w");
  yield "io";
  const using = <T>(fd: number, use: (fd: number) => T): T => {
    try {
      return use(fd);
    } finally {
      files.close(fd);
    }
  };
  systemCall("copyfile", [source, target], () =>
    using(files.open(source, constants.O_RDONLY, 0), (input) => {
      const bytes = files.read(input, Number.POSITIVE_INFINITY, null);
      const { mode } = files.inodeOf(input);
      using(files.open(target, flags, mode), (output) => files.write(output, bytes, null));
    }),
  );
}

/** `file` is a path, which is opened and closed, or a descriptor, which stays open. */
function* withFile<T>(
  files: OpenFiles,
  file: unknown,
  flags: unknown,
  mode: unknown,
  use: (fd: number) => Steps<T>,
): Steps<T> {
  if (typeof file === "number") return yield* use(file);
  const fd = yield* open(files, file, flags, mode);
  try {
    return yield* use(fd);
  } finally {
    yield* close(files, fd);
  }
}

function* onDescriptor<T>(syscall: string, fd: unknown, call: (fd: number) => T): Steps<T> {
  const valid = integerOf("fd", fd, 0, 2 ** 31 - 1);
  yield "io";
  return systemCall(syscall, [], () => call(valid));
}
