import { isAscii } from "node:buffer";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { UsageError } from "../../core/errors.ts";
import { encodingOf } from "../../core/files/encoding.ts";
import { refuseBinary } from "./binary-files.ts";

/**
 * Decodes a file to chunks of text. Handles gzip, byte order marks, UTF-16, and bare carriage returns as line ends.
 * @throws UsageError for a binary file, a corrupt gzip stream, or invalid bytes.
 */
export async function* decodeText(
  bytes: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<string> {
  let decoder: TextDecoder | null = null;
  /** Whether the bytes so far may have ended within a character. */
  let isWithin = true;
  let lines = 1;
  let hasReturnsAlone: boolean | null = null;
  for await (const chunk of unpacked(bytes, file)) {
    decoder ??= new TextDecoder(encodingOf(chunk), { fatal: true });
    const isPlain: boolean = !isWithin && decoder.encoding === "utf-8" && isAscii(chunk);
    const read = isPlain
      ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength).toString("latin1")
      : decoded(decoder, chunk, file, lines);
    isWithin = !isPlain && (chunk.at(-1) ?? 0) > 0x7f;
    hasReturnsAlone ??= !read.includes("\n") && /\r./s.test(read);
    const text = hasReturnsAlone ? read.replaceAll("\r", "\n") : read;
    for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) lines++;
    yield text;
  }
  if (decoder !== null) yield decoded(decoder, undefined, file, lines);
}

function decoded(
  decoder: TextDecoder,
  chunk: Uint8Array | undefined,
  file: string,
  line: number,
): string {
  try {
    return chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true });
  } catch (cause) {
    throw new UsageError(`${file}: invalid ${decoder.encoding.toUpperCase()} after line ${line}`, {
      cause,
      hint: "Convert the file to UTF-8, for example with `iconv -f WINDOWS-1252 -t UTF-8`.",
    });
  }
}

async function* unpacked(
  bytes: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]();
  const first = await beginning(chunks);
  const all = (async function* () {
    yield first;
    yield* { [Symbol.asyncIterator]: () => chunks };
  })();
  if (first[0] === 0x1f && first[1] === 0x8b) yield* unpacked(gunzipped(all, file), file);
  else {
    refuseBinary(first, file);
    yield* all;
  }
}

/** @throws UsageError if the gzip stream is corrupt. */
async function* gunzipped(
  chunks: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const plain = createGunzip();
  // An error of either stream ends the loop below.
  pipeline(Readable.from(copied(chunks)), plain, () => undefined);
  try {
    yield* plain;
  } catch (cause) {
    if (!(cause instanceof Error && "code" in cause && String(cause.code).startsWith("Z_")))
      throw cause;
    throw new UsageError(`${file} is a corrupt gzip file: ${cause.message}`, {
      cause,
      hint: "Check that it was copied or downloaded completely. `gzip -dc` extracts the readable part.",
    });
  }
}

/** Reads enough bytes to detect the encoding. */
async function beginning(chunks: AsyncIterator<Uint8Array>): Promise<Uint8Array> {
  let first: Uint8Array = Buffer.alloc(0);
  while (first.length < 4) {
    const next = await chunks.next();
    if (next.done) break;
    first = Buffer.concat([first, next.value]);
  }
  return first;
}

/** Streams read ahead, but each chunk is valid only until the next one is read. */
async function* copied(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield Buffer.from(chunk);
}
