import { closeSync, openSync, readSync } from "node:fs";

/**
 * Files are read in chunks because they can exceed the maximum string length. Strings of up to about 100 kB are
 * allocated in V8's young generation, where decoding is twenty times faster.
 */
const CHUNK_BYTES = 64 * 1_024;

const LINE_FEED = 0x0a;

/**
 * Calls `visit` with each newline-terminated line of a UTF-8 file, without the newline.
 * @returns the bytes after the last newline. They are not decoded, because a killed writer can leave half a character.
 * @throws any error of `openSync`, `readSync` or `visit`.
 */
export function forEachLine(path: string, visit: (line: string) => void): Buffer {
  const file = openSync(path, "r");
  try {
    let chunk: Buffer = Buffer.alloc(CHUNK_BYTES);
    let filled = 0;
    for (;;) {
      if (filled === chunk.length) chunk = Buffer.concat([chunk], 2 * chunk.length);
      const count = readSync(file, chunk, filled, chunk.length - filled, null);
      if (count === 0) return chunk.subarray(0, filled);
      filled += count;
      const end = chunk.lastIndexOf(LINE_FEED, filled - 1);
      if (end < filled - count) continue;
      visitLines(chunk.toString("utf8", 0, end), visit);
      chunk.copyWithin(0, end + 1, filled);
      filled -= end + 1;
    }
  } finally {
    closeSync(file);
  }
}

function visitLines(text: string, visit: (line: string) => void): void {
  let begin = 0;
  for (let end = text.indexOf("\n"); end !== -1; end = text.indexOf("\n", begin)) {
    visit(text.slice(begin, end));
    begin = end + 1;
  }
  visit(text.slice(begin));
}
