import realFs from "node:fs";
import { promisify } from "node:util";
import { checkedOptionsOf, optionsOf } from "./arguments.ts";
import * as content from "./content-operations.ts";
import { bufferFirst, FileHandle, isChunks, type Streams } from "./file-handle.ts";
import { type FileHost, runLater, runNow, runPromised, type Steps } from "./file-host.ts";
import { OpenFiles } from "./open-files.ts";
import * as paths from "./path-operations.ts";
import { invalidType } from "./system-error.ts";
import type { Volume } from "./volume.ts";

type Operation = (files: OpenFiles, ...args: unknown[]) => Steps<unknown>;
type Module = Record<string, unknown>;
type Callback = (...results: unknown[]) => void;

const OPERATIONS = Object.entries({ ...content, ...paths }) as [string, Operation][];
/** The operations whose callback also receives the buffer, and the names of their results under `util.promisify`. */
const TRANSFERS: Readonly<Record<string, readonly [string, string]>> = {
  read: ["bytesRead", "buffer"],
  readv: ["bytesRead", "buffers"],
  write: ["bytesWritten", "buffer"],
  writev: ["bytesWritten", "buffers"],
};
/** The members of `node:fs` that touch no file. */
const HARMLESS = new Set(["Dirent", "Stats", "_toUnixTimestamp"]);
const REAL_MEMBERS = membersOf(realFs);
const REAL_PROMISES = membersOf(realFs.promises);
const { ReadStream, WriteStream } = realFs;

/**
 * Creates `node:fs` for one incarnation of a node; its `promises` is `node:fs/promises`. Every function of the real module
 * is either simulated or refused by name, including those that later versions of Node.js add.
 */
export function createFs(volume: Volume, host: FileHost): typeof realFs {
  const files = new OpenFiles(volume, host);
  const fs = refusing(REAL_MEMBERS, "fs", host);
  const promises = refusing(REAL_PROMISES, "fs.promises", host);
  for (const [name, operation] of OPERATIONS) {
    fs[`${name}Sync`] = (...args: unknown[]) => {
      if (!host.isAlive()) throw new Error("the process has exited");
      return runNow(operation(files, ...args));
    };
    fs[name] = callbackStyle(files, name, operation);
    if (name in promises)
      promises[name] = async (...args: unknown[]) => runPromised(host, operation(files, ...args));
  }
  for (const realpath of [fs.realpath, fs.realpathSync] as Module[]) realpath.native = realpath;
  const streams = streamsOf(fs);
  Object.assign(promises, handleFunctions(files, streams));
  return Object.assign(fs, streams, existsFunctions(files), { promises }) as Module & typeof realFs;
}

function membersOf(module: object): readonly (readonly [string, unknown])[] {
  // Reading `F_OK` and its siblings prints a deprecation warning on Node.js 24.
  const constantOr = (name: string): unknown =>
    Reflect.get(name.endsWith("_OK") ? realFs.constants : module, name);
  return Object.keys(module).map((name) => [name, constantOr(name)]);
}

function refusing(members: typeof REAL_MEMBERS, prefix: string, host: FileHost): Module {
  const module: Module = {};
  for (const [name, value] of members) {
    // Not an arrow function, so that `new fs.Dir()` is refused by name too.
    function refused(): never {
      return host.refuse(`${prefix}.${name}`);
    }
    module[name] = typeof value === "function" && !HARMLESS.has(name) ? refused : value;
  }
  return module;
}

function callbackStyle(files: OpenFiles, name: string, operation: Operation): Callback {
  const resultNames = TRANSFERS[name];
  const call = (...given: unknown[]): void => {
    const last = given.findLastIndex((argument) => typeof argument === "function");
    if (last === -1 && name !== "close") throw invalidType("cb", "of type function", undefined);
    const callback = (given[last] ?? rethrow) as Callback;
    const [first, ...others] = last === -1 ? given : given.slice(0, last);
    const rest = name === "read" ? bufferFirst(others) : others;
    runLater(files.host, operation(files, first, ...rest), (error, result) => {
      if (resultNames) callback(error, result ?? 0, rest[0]);
      else if (error || result === undefined) callback(error);
      else callback(null, result);
    });
  };
  if (resultNames === undefined) return call;
  const promised = (...args: unknown[]): Promise<object> =>
    new Promise((resolve, reject) => {
      call(...args, (error: unknown, count: number, buffer: unknown) =>
        error ? reject(error) : resolve({ [resultNames[0]]: count, [resultNames[1]]: buffer }),
      );
    });
  return Object.assign(call, { [promisify.custom]: promised });
}

function rethrow(error: unknown): void {
  if (error) throw error;
}

/** Node's own stream classes, which accept a replacement for `node:fs` as an option. */
function streamsOf(fs: Module): Streams & Module {
  const withFs = (given: unknown): object => {
    const options: Module = { fs, ...(checkedOptionsOf(given) as object) };
    const handle = options.fd;
    if (!(handle instanceof FileHandle)) return options;
    const close = (_: number, done: Callback): void => void handle.close().then(done, done);
    return { ...options, fd: handle.fd, fs: { ...fs, close } };
  };
  const subclass = <T>(Real: new () => T): ((path: unknown, options?: unknown) => T) => {
    // Not a class, because graceful-fs calls the constructor as a function on an object of its own.
    function Stream(this: unknown, path: unknown, options?: unknown): T {
      const self = this instanceof Real ? this : Object.create(Real.prototype);
      Reflect.apply(Real, self, [path, withFs(options)]);
      return self;
    }
    Stream.prototype = Real.prototype;
    return Stream;
  };
  const [Reader, Writer] = [subclass(ReadStream), subclass(WriteStream)];
  return {
    ReadStream: Reader,
    WriteStream: Writer,
    FileReadStream: Reader,
    FileWriteStream: Writer,
    createReadStream: (path, options) => Reader(path, options),
    createWriteStream: (path, options) => Writer(path, options),
  };
}

/** The functions of `node:fs/promises` that return or accept a `FileHandle`. */
function handleFunctions(files: OpenFiles, streams: Streams): Module {
  const { host } = files;
  const open = async (path: unknown, flags?: unknown, mode?: unknown): Promise<FileHandle> =>
    new FileHandle(files, streams, await runPromised(host, content.open(files, path, flags, mode)));
  const writer = (flag: string) => async (file: unknown, data: unknown, given?: unknown) => {
    if (file instanceof FileHandle) return file.writeFile(data, given);
    const options = { ...optionsOf(given), flag: optionsOf(given).flag ?? flag };
    if (!isChunks(data)) return runPromised(host, content.writeFile(files, file, data, options));
    const handle = await open(file, options.flag, options.mode);
    return handle.writeFile(data, options).finally(() => handle.close());
  };
  const readFile = async (file: unknown, options?: unknown): Promise<string | Buffer> =>
    file instanceof FileHandle
      ? file.readFile(options)
      : runPromised(host, content.readFile(files, file, options));
  return { open, readFile, writeFile: writer("w"), appendFile: writer("a") };
}

function existsFunctions(files: OpenFiles): Module {
  const existsSync = (path: unknown): boolean => {
    try {
      runNow(paths.access(files, path));
      return true;
    } catch {
      return false;
    }
  };
  const exists = (path: unknown, callback: (exists: boolean) => void): void => {
    if (typeof callback !== "function") throw invalidType("cb", "of type function", callback);
    files.host.later("io", () => callback(existsSync(path)));
  };
  const promised = (path: unknown): Promise<boolean> => new Promise((done) => exists(path, done));
  return { existsSync, exists: Object.assign(exists, { [promisify.custom]: promised }) };
}
