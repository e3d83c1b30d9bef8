import {
  accessSync,
  appendFileSync,
  constants,
  existsSync,
  mkdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { HarnessError, messageOf } from "../errors.ts";

/** Replaces a file atomically. @throws HarnessError on a file system error. */
export function writeWhole(path: string, content: string | Buffer): void {
  const next = `${path}.${process.pid}.new`;
  try {
    writeFileSync(next, content, { flush: true });
    renameSync(next, path);
  } catch (cause) {
    if (existsSync(next)) rmSync(next);
    throw writeError(`Cannot write ${path}`, cause);
  }
}

/** Appends to a file that other processes also append to. @throws HarnessError on a file system error. */
export function appendTo(path: string, text: string): void {
  try {
    appendFileSync(path, text);
  } catch (cause) {
    throw writeError(`Cannot write ${path}`, cause);
  }
}

/** Creates a folder and any missing parents. @throws HarnessError on a file system error. */
export function makeFolder(path: string): void {
  try {
    // With `recursive: true`, Node.js reports a read-only file system as a missing folder.
    if (!existsSync(dirname(path))) makeFolder(dirname(path));
    mkdirSync(path);
  } catch (cause) {
    if (cause instanceof HarnessError) throw cause;
    if (existsSync(path) && statSync(path).isDirectory()) return;
    throw writeError(`Cannot create the folder ${path}`, cause);
  }
}

/** Fails early if `path` is not writable. Creates nothing. @throws HarnessError */
export function assertWritable(path: string): void {
  let existing = resolve(path);
  while (!existsSync(existing)) existing = dirname(existing);
  try {
    accessSync(existing, constants.W_OK);
  } catch (cause) {
    throw writeError(`Cannot write to ${existing}`, cause);
  }
}

function writeError(what: string, cause: unknown): HarnessError {
  return new HarnessError(`${what}: ${messageOf(cause)}`, {
    cause,
    hint: "Free up disk space, or choose another folder with --out.",
  });
}
