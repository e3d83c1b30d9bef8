import {
  closeSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import type { DiskSpace } from "./disk-space.ts";
import { DurableMark, RECORDS_SUFFIX, recordFiles } from "./durable-length.ts";

const TEMPORARY = ".tmp";

/** The operating system calls that a file disk needs. Failures are thrown. */
export interface DiskIo {
  files(): readonly string[];
  read(file: string): Buffer;
  /** The file's location, for messages. */
  placeOf(file: string): string;
  /** Truncates the file to `bytes` and syncs it, including data written by an earlier process. */
  settle(file: string, bytes: number): void;
  /**
   * Appends text. The data survives a process crash once this returns, and a power loss once a later {@link
   * DiskIo.sync} resolves. A failure before that may leave any prefix of the data.
   * @returns the size of the file, in bytes.
   */
  append(file: string, text: string): number;
  /** Once this resolves, everything appended to the file before the call is durable. */
  sync(file: string): Promise<void>;
  /**
   * Atomically replaces the file's content with shorter content, which is durable when this returns.
   * @returns the size of the file, in bytes.
   */
  replace(file: string, text: string): number;
}

export interface FolderOptions {
  readonly folder: string;
  readonly space: DiskSpace;
  /** Record each file's durable length in a marker file next to it. */
  readonly marked: boolean;
}

/** An open file. Nothing else writes to it. */
interface OpenFile {
  readonly fd: number;
  readonly mark: DurableMark | null;
  bytes: number;
  nameIsDurable: boolean;
}

/** Real files with real fsync, in a folder that is created if it is missing. */
export function folderIo(options: FolderOptions): DiskIo & { canWrite(): boolean } {
  const { folder } = options;
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) {
    if (name.endsWith(RECORDS_SUFFIX + TEMPORARY)) rmSync(path.join(folder, name));
  }
  return new FolderIo(options);
}

class FolderIo implements DiskIo {
  readonly #options: FolderOptions;
  readonly #open = new Map<string, OpenFile>();

  constructor(options: FolderOptions) {
    this.#options = options;
  }

  files(): readonly string[] {
    return recordFiles(this.#options.folder);
  }

  read(file: string): Buffer {
    return readFileSync(this.placeOf(file));
  }

  placeOf(file: string): string {
    return path.join(this.#options.folder, file + RECORDS_SUFFIX);
  }

  settle(file: string, bytes: number): void {
    const open = this.#opened(file);
    if (open.bytes !== bytes) ftruncateSync(open.fd, bytes);
    open.bytes = bytes;
    fdatasyncSync(open.fd);
    this.#syncNameNow(open);
    open.mark?.write(bytes);
  }

  append(file: string, text: string): number {
    this.#options.space.check();
    const open = this.#opened(file);
    open.bytes += writeAll(open.fd, Buffer.from(text));
    return open.bytes;
  }

  async sync(file: string): Promise<void> {
    const open = this.#opened(file);
    const { bytes } = open;
    await promisify(fdatasync)(open.fd);
    if (!open.nameIsDurable) await this.#syncName(open);
    // Mark after syncing. Data that is durable but not yet marked has not been acknowledged, so it is safe to lose.
    open.mark?.write(bytes);
  }

  replace(file: string, text: string): number {
    this.#options.space.check();
    const before = this.#opened(file);
    const temporary = this.placeOf(file) + TEMPORARY;
    const fd = openSync(temporary, "w");
    const bytes = writeAll(fd, Buffer.from(text));
    fsyncSync(fd);
    closeSync(fd);
    renameSync(temporary, this.placeOf(file));
    closeSync(before.fd);
    const after = { ...before, fd: openSync(this.placeOf(file), "a"), bytes };
    this.#open.set(file, after);
    this.#syncNameNow(after);
    // Mark last. Until then the old file's mark applies, and it truncates nothing that was durable.
    after.mark?.write(bytes);
    return bytes;
  }

  /** Checks by writing a probe file. */
  canWrite(): boolean {
    const probe = this.placeOf("probe") + TEMPORARY;
    try {
      this.#options.space.check();
      const fd = openSync(probe, "w");
      try {
        writeAll(fd, Buffer.alloc(PROBE_BYTES, 1));
      } finally {
        closeSync(fd);
      }
      return true;
    } catch {
      return false;
    } finally {
      rmSync(probe, { force: true });
    }
  }

  #opened(file: string): OpenFile {
    const known = this.#open.get(file);
    if (known) return known;
    const { folder, marked } = this.#options;
    const fd = openSync(this.placeOf(file), "a");
    const mark = marked ? new DurableMark(folder, file) : null;
    const open = { fd, mark, bytes: fstatSync(fd).size, nameIsDurable: false };
    this.#open.set(file, open);
    return open;
  }

  /** A new file's name is durable only after its directory has been synced too. */
  async #syncName(file: OpenFile): Promise<void> {
    const fd = openSync(this.#options.folder, "r");
    try {
      await promisify(fsync)(fd);
    } finally {
      closeSync(fd);
    }
    file.nameIsDurable = true;
  }

  #syncNameNow(file: OpenFile): void {
    const fd = openSync(this.#options.folder, "r");
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
    file.nameIsDurable = true;
  }
}

/** Larger than the free space in any partly used block. */
const PROBE_BYTES = 64 * 1024;

/** Loops because a write can be partial, for example on a nearly full disk. */
function writeAll(fd: number, bytes: Buffer): number {
  for (let written = 0; written < bytes.length; )
    written += writeSync(fd, bytes, written, bytes.length - written);
  return bytes.length;
}
