import { closeSync, existsSync, fsyncSync, openSync, readFileSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import type { z } from "zod";
import { HarnessError, messageOf, UsageError } from "../core/errors.ts";
import { makeFolder } from "./files.ts";

/** What a file of one JSON object a line has to be made of. */
export interface LineFormat<T> {
  readonly schema: z.ZodType<T>;
  /** What to tell who gives a file that is none. */
  readonly hint: string;
}

/**
 * All whole lines of a file that only grows, in their order; none where there is no file. A last line that a crash tore is left
 * out.
 *
 * @throws UsageError naming file and line of anything else that is no such line.
 */
export function readLines<T>(file: string, format: LineFormat<T>): readonly T[] {
  return existsSync(file) ? parseLines(readFileSync(file, "utf8"), file, format) : [];
}

/** The same of its text; `file` is for messages. */
export function parseLines<T>(text: string, file: string, format: LineFormat<T>): readonly T[] {
  return text.split("\n").flatMap((row, at) => {
    if (row.trim() === "") return [];
    const line = parseLine(row, format.schema);
    if (line.problem === null) return [line.value];
    // A torn line: the last one, or one behind which a later start began anew.
    if (isTorn(row)) return [];
    throw new UsageError(`${file}, line ${at + 1}: ${line.problem}: ${row.slice(0, 100)}`, {
      hint: format.hint,
    });
  });
}

/** Appends and waits for the disk. @throws HarnessError when it cannot. */
export function appendLine(file: string, line: unknown): void {
  try {
    makeFolder(dirname(file));
    const isTornAtEnd = existsSync(file) && !/(^|\n)$/.test(readFileSync(file, "utf8"));
    const descriptor = openSync(file, "a");
    try {
      writeSync(descriptor, `${isTornAtEnd ? "\n" : ""}${JSON.stringify(line)}\n`);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (cause) {
    throw new HarnessError(`Cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
}

type Parsed<T> =
  | { readonly problem: null; readonly value: T }
  | { readonly problem: string; readonly value: null };

function parseLine<T>(row: string, schema: z.ZodType<T>): Parsed<T> {
  try {
    const parsed = schema.safeParse(JSON.parse(row));
    if (parsed.success) return { problem: null, value: parsed.data };
    const [issue] = parsed.error.issues;
    return { problem: `${issue?.path.join(".")}: ${issue?.message}`, value: null };
  } catch (thrown) {
    return { problem: messageOf(thrown), value: null };
  }
}

/** The beginning of an object that does not end. */
function isTorn(row: string): boolean {
  return row.startsWith("{") && !row.trimEnd().endsWith("}");
}
