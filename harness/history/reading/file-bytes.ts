import { closeSync, openSync, readSync } from "node:fs";

/**
 * Texts of up to about 100 kB lie in the young generation: decoding is twenty times faster there than where each text needs
 * fresh pages of memory.
 */
const CHUNK_BYTES = 64 * 1_024;

/** The bytes of a file, chunk by chunk. A chunk is good until the next one is asked for. */
export async function* fileBytes(path: string): AsyncGenerator<Uint8Array> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    for (;;) {
      const count = readSync(file, chunk, 0, chunk.length, null);
      if (count === 0) return;
      yield chunk.subarray(0, count);
    }
  } finally {
    closeSync(file);
  }
}
