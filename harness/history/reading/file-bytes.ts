import { closeSync, openSync, readSync } from "node:fs";

/** Strings of up to about 100 kB are allocated in V8's young generation, where decoding is twenty times faster. */
const CHUNK_BYTES = 64 * 1_024;

/** Reads a file in chunks. Each chunk is valid only until the next one is read. */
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
