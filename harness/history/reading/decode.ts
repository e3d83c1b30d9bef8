import { isAscii } from "node:buffer";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { UsageError } from "../../core/errors.ts";
import { refuseBinary } from "./binary-files.ts";
import { encodingOf } from "./encoding.ts";

/**
 * The text of a file in pieces, whatever people's programs made of it: packed by gzip, with a byte-order mark, in UTF-16, with
 * carriage returns alone as line ends.
 *
 * @throws UsageError naming the cause where it is neither, and the first line with bytes that are no text.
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
    throw new UsageError(
      `${file}: after line ${line} there are bytes that are no ${decoder.encoding.toUpperCase()} text`,
      {
        cause,
        hint: "Save it as UTF-8: `iconv -f WINDOWS-1252 -t UTF-8`, where that is what wrote it.",
      },
    );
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

/** @throws UsageError where the archive is damaged. */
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
    throw new UsageError(`${file} is packed by gzip, and damaged: ${cause.message}`, {
      cause,
      hint: "Was it copied or downloaded whole? `gzip -dc` unpacks what there is of it.",
    });
  }
}

/** Enough bytes to tell the encoding by. */
async function beginning(chunks: AsyncIterator<Uint8Array>): Promise<Uint8Array> {
  let first: Uint8Array = Buffer.alloc(0);
  while (first.length < 4) {
    const next = await chunks.next();
    if (next.done) break;
    first = Buffer.concat([first, next.value]);
  }
  return first;
}

/** A stream reads ahead, and chunks are good only until the next one. */
async function* copied(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield Buffer.from(chunk);
}
