import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from "node:fs";

/** A log that exceeds this size has its middle removed. */
export const LOG_LIMIT_BYTES = 32 * 1024 * 1024;
/** How much is kept at the start, and again at the end. */
const KEPT_BYTES = 8 * 1024 * 1024;

/** The marker between the two parts. It has a fixed length, so that the next truncation can find it. */
const noteOf = (bytes: number): string =>
  `\n[faultline omitted ${String(bytes).padStart(15)} bytes here: logs are limited to ${LOG_LIMIT_BYTES / 2 ** 20} MiB]\n`;
const NOTE_BYTES = noteOf(0).length;

/**
 * Removes the middle of a log that exceeds `limitBytes` and inserts a marker with the number of bytes removed. The
 * writer can keep appending, but anything written during the truncation may be lost.
 */
export function limitLog(
  path: string,
  { limitBytes, keptBytes } = { limitBytes: LOG_LIMIT_BYTES, keptBytes: KEPT_BYTES },
): void {
  const file = openSync(path, "r+");
  try {
    const { size } = fstatSync(file);
    if (size <= limitBytes) return;
    const earlier = /omitted +(\d+) bytes/.exec(textAt(file, keptBytes, NOTE_BYTES));
    const tail = Buffer.alloc(keptBytes);
    readSync(file, tail, 0, keptBytes, size - keptBytes);
    const cut = size - 2 * keptBytes;
    const missing = earlier === null ? cut : Number(earlier[1]) + cut - NOTE_BYTES;
    writeSync(file, noteOf(missing), keptBytes);
    writeSync(file, tail, 0, keptBytes, keptBytes + NOTE_BYTES);
    ftruncateSync(file, 2 * keptBytes + NOTE_BYTES);
  } finally {
    closeSync(file);
  }
}

function textAt(file: number, position: number, length: number): string {
  const bytes = Buffer.alloc(length);
  readSync(file, bytes, 0, length, position);
  return bytes.toString("latin1");
}
