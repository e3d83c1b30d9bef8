import { EventEmitter } from "node:events";
import type { ReadStream, WriteStream } from "node:fs";
import { createInterface } from "node:readline";
import { optionsOf } from "./arguments.ts";
import * as content from "./content-operations.ts";
import { runPromised, type Steps } from "./file-host.ts";
import type { OpenFiles } from "./open-files.ts";

const DEFAULT_READ_BYTES = 16_384;

export interface Streams {
  createReadStream(path: unknown, options?: unknown): ReadStream;
  createWriteStream(path: unknown, options?: unknown): WriteStream;
}

/** The arguments of `read` with the buffer first. The callback and promise styles also accept it as an option, or none. */
export function bufferFirst(args: readonly unknown[]): readonly [unknown, ...unknown[]] {
  const [first, ...rest] = args;
  if (ArrayBuffer.isView(first)) return [first, ...rest];
  const options: { readonly buffer?: unknown } = first ?? {};
  return [options.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES), options];
}

/** The simulated `FileHandle` of `node:fs/promises`. */
export class FileHandle extends EventEmitter {
  fd: number;
  readonly #files: OpenFiles;
  readonly #streams: Streams;
  readonly #pending = new Set<Promise<unknown>>();
  #closing: Promise<void> | null = null;

  constructor(files: OpenFiles, streams: Streams, fd: number) {
    super();
    this.#files = files;
    this.#streams = streams;
    this.fd = fd;
  }

  async read(...args: unknown[]): Promise<object> {
    const [buffer, ...rest] = bufferFirst(args);
    return { bytesRead: await this.#run("read", content.read, buffer, ...rest), buffer };
  }

  async readv(buffers: readonly unknown[], position?: unknown): Promise<object> {
    return { bytesRead: await this.#run("readv", content.readv, buffers, position), buffers };
  }

  async write(buffer: unknown, ...rest: unknown[]): Promise<object> {
    return { bytesWritten: await this.#run("write", content.write, buffer, ...rest), buffer };
  }

  async writev(buffers: readonly unknown[], position?: unknown): Promise<object> {
    return { bytesWritten: await this.#run("writev", content.writev, buffers, position), buffers };
  }

  readFile(options?: unknown): Promise<string | Buffer> {
    return this.#run("readFile", content.readFile, options);
  }

  async writeFile(data: unknown, options?: unknown): Promise<void> {
    if (!isChunks(data)) return this.#run("writeFile", content.writeFile, data, options);
    const { flush, ...rest } = optionsOf(options);
    for await (const chunk of data) await this.#run("writeFile", content.writeFile, chunk, rest);
    if (flush) await this.sync();
  }

  appendFile(data: unknown, options?: unknown): Promise<void> {
    return this.writeFile(data, options);
  }

  sync(): Promise<void> {
    return this.#run("fsync", content.fsync);
  }

  datasync(): Promise<void> {
    return this.#run("fdatasync", content.fdatasync);
  }

  stat(options?: unknown): Promise<object> {
    return this.#run("fstat", content.fstat, options);
  }

  truncate(size?: unknown): Promise<void> {
    return this.#run("ftruncate", content.ftruncate, size);
  }

  chmod(mode: unknown): Promise<void> {
    return this.#run("fchmod", content.fchmod, mode);
  }

  chown(uid: unknown, gid: unknown): Promise<void> {
    return this.#run("fchown", content.fchown, uid, gid);
  }

  utimes(atime: unknown, mtime: unknown): Promise<void> {
    return this.#run("futimes", content.futimes, atime, mtime);
  }

  createReadStream(options?: unknown): ReadStream {
    return this.#streams.createReadStream(undefined, { ...optionsOf(options), fd: this });
  }

  createWriteStream(options?: unknown): WriteStream {
    return this.#streams.createWriteStream(undefined, { ...optionsOf(options), fd: this });
  }

  readLines(options?: unknown): AsyncIterable<string> {
    const input = this.createReadStream(options);
    return createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY });
  }

  readableWebStream(): never {
    return this.#files.host.refuse("FileHandle.readableWebStream");
  }

  /** Waits for the operations in progress first. */
  close(): Promise<void> {
    this.#closing ??= Promise.allSettled(this.#pending).then(async () => {
      const steps = content.close(this.#files, this.fd);
      this.fd = -1;
      this.emit("close");
      await runPromised(this.#files.host, steps);
    });
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run<A extends unknown[], T>(
    syscall: string,
    operation: (files: OpenFiles, fd: number, ...args: A) => Steps<T>,
    ...args: A
  ): Promise<T> {
    if (this.fd === -1) throw Object.assign(new Error("file closed"), { code: "EBADF", syscall });
    const result = runPromised(this.#files.host, operation(this.#files, this.fd, ...args));
    this.#pending.add(result);
    try {
      return await result;
    } finally {
      this.#pending.delete(result);
    }
  }
}

/** Whether `data` is a stream or another iterable of chunks, which the promise style of `writeFile` accepts. */
export function isChunks(data: unknown): data is AsyncIterable<unknown> | Iterable<unknown> {
  if (typeof data !== "object" || data === null || ArrayBuffer.isView(data)) return false;
  return Symbol.asyncIterator in data || Symbol.iterator in data;
}
