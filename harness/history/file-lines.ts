import { closeSync, openSync, readSync } from "node:fs";

/**
 * A file may be longer than the longest string. And texts of up to about 100 kB lie in the young generation: decoding is
 * twenty times faster there than where each text needs fresh pages of memory.
 */
const CHUNK_BYTES = 64 * 1_024;

const LINE_FEED = 0x0a;

/**
 * Calls `visit` with each line of a UTF-8 file that has its line end, without it.
 *
 * @returns what stands after the last line end, as bytes: a writer may have been killed within a character.
 * @throws as `openSync` and `readSync` do, and whatever `visit` throws.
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
