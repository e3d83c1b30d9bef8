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
import { HarnessError, messageOf } from "../core/errors.ts";

/** Writes a file whole, or leaves what was there. @throws HarnessError naming it when the file system refuses. */
export function writeWhole(path: string, content: string | Buffer): void {
  const next = `${path}.${process.pid}.new`;
  try {
    writeFileSync(next, content, { flush: true });
    renameSync(next, path);
  } catch (cause) {
    if (existsSync(next)) rmSync(next);
    throw refusal(`Cannot write ${path}`, cause);
  }
}

/** Appends to a file that others append to as well. @throws HarnessError naming it. */
export function appendTo(path: string, text: string): void {
  try {
    appendFileSync(path, text);
  } catch (cause) {
    throw refusal(`Cannot write ${path}`, cause);
  }
}

/** Makes a folder and those above it, where they are missing. @throws HarnessError naming it. */
export function makeFolder(path: string): void {
  try {
    // Asked for all at once, Node.js calls a file system that is read-only a missing folder.
    if (!existsSync(dirname(path))) makeFolder(dirname(path));
    mkdirSync(path);
  } catch (cause) {
    if (cause instanceof HarnessError) throw cause;
    if (existsSync(path) && statSync(path).isDirectory()) return;
    throw refusal(`Cannot make the folder ${path}`, cause);
  }
}

/** Looks whether there may be files below `path` before work is spent on them; nothing is made. @throws HarnessError */
export function assertWritable(path: string): void {
  let there = resolve(path);
  while (!existsSync(there)) there = dirname(there);
  try {
    accessSync(there, constants.W_OK);
  } catch (cause) {
    throw refusal(`Cannot write to ${there}`, cause);
  }
}

function refusal(what: string, cause: unknown): HarnessError {
  return new HarnessError(`${what}: ${messageOf(cause)}`, {
    cause,
    hint: "Make room there, or choose another folder with --out.",
  });
}
