import type { History, Operation } from "../core/history/history.ts";

const FINAL_READ = /^(?:final[-_]?read|read[-_]?final)$/i;

/** Whether an operation of this name is a read, final or not. */
export function isRead(f: string): boolean {
  return f === "read" || FINAL_READ.test(f);
}

/** Whether the test declares that the system had recovered before this read, so that it must show every acknowledged write. */
export function isFinalRead({ completion, invoke }: Operation): boolean {
  return invoke.final === true || completion?.final === true || FINAL_READ.test(invoke.f);
}

/** A sentence to append when a history from a file has no read that is late enough to count as final. */
export function finalReadHint({ facts: { file } }: History): string {
  return file === null
    ? ""
    : " To count a read as final, mark it with :final? true or name it final-read.";
}
