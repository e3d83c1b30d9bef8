import { createHash } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import path from "node:path";
import { filesBelow } from "../../../../cluster/server/data-files/snapshot.ts";
import type { ChangedFile } from "./protocol.ts";

/** A snapshot of the size and hash of each file in a folder. */
export type Contents = ReadonlyMap<string, { readonly bytes: number; readonly hash: string }>;

const CHUNK_BYTES = 1 << 20;
const ZEROS = Buffer.alloc(CHUNK_BYTES);
const SAMPLE_BYTES = 4_096;
const buffer = Buffer.alloc(CHUNK_BYTES);

export function contentsOf(folder: string): Contents {
  return new Map(filesBelow(folder).map((file) => [file, summaryOf(path.join(folder, file))]));
}

/**
 * Servers preallocate hundreds of megabytes for their logs. After a chunk of zeros, this reads only the start of each
 * chunk until it finds data again. It can miss a change there, which only shortens the list in a power loss's evidence.
 */
function summaryOf(file: string) {
  const fd = openSync(file, "r");
  const read = (at: number, length: number) =>
    buffer.subarray(0, readSync(fd, buffer, 0, length, at));
  const isZero = (data: Buffer) => data.equals(ZEROS.subarray(0, data.length));
  try {
    const bytes = fstatSync(fd).size;
    const hash = createHash("sha1").update(`${bytes}`);
    for (let at = 0, isUnused = false; at < bytes; at += CHUNK_BYTES) {
      if (isUnused && isZero(read(at, SAMPLE_BYTES))) continue;
      const chunk = read(at, CHUNK_BYTES);
      isUnused = isZero(chunk);
      if (!isUnused) hash.update(` ${at} `).update(chunk);
    }
    return { bytes, hash: hash.digest("hex") };
  } finally {
    closeSync(fd);
  }
}

/** The files that were added, removed or modified. */
export function changesBetween(before: Contents, after: Contents): readonly ChangedFile[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((file) => before.get(file)?.hash !== after.get(file)?.hash)
    .sort()
    .map((file) => ({
      file,
      bytesBefore: before.get(file)?.bytes ?? null,
      bytesAfter: after.get(file)?.bytes ?? null,
    }));
}
