import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  statSync,
  symlinkSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { errorCodeOf } from "../../core/errors.ts";

const CHUNK_BYTES = 1 << 16;
const ZEROS = Buffer.alloc(CHUNK_BYTES);

/** A place in an open file. */
type Position = readonly [descriptor: number, offset: number];

/** Copies up to `size` bytes, and leaves holes for zeros. It stops at memory that cannot be read. */
export function copySparsely([source, from]: Position, [target, to]: Position, size: number): void {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let done = 0, count = 1; done < size && count > 0; done += count) {
    try {
      count = readSync(source, chunk, 0, Math.min(CHUNK_BYTES, size - done), from + done);
    } catch (thrown) {
      if (errorCodeOf(thrown) === "EIO") return;
      throw thrown;
    }
    if (chunk.compare(ZEROS, 0, count, 0, count) !== 0)
      writeSync(target, chunk, 0, count, to + done);
  }
}

/** Opens a file for `work`. */
export function withFile<T>(path: string, flags: "r" | "w", work: (descriptor: number) => T): T {
  const descriptor = openSync(path, flags);
  try {
    return work(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Unlike `cpSync`, this keeps holes, and works below `/proc/PID/root`. Sockets and pipes are left out. */
export function copyFolder(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) copyFolder(source, target);
    else if (entry.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
    else if (entry.isFile()) {
      const { size } = statSync(source);
      withFile(target, "w", (copy) => {
        withFile(source, "r", (file) => copySparsely([file, 0], [copy, 0], size));
        ftruncateSync(copy, size);
      });
    }
  }
}
