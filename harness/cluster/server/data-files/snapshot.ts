import { closeSync, fsyncSync, openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import path from "node:path";
import { errorCodeOf } from "../../../core/errors.ts";
import { random, type Seed } from "../../../core/random.ts";
import type { CorruptionVerification } from "../../cluster.ts";

/** How much older than the rest of its file a stale chunk is. */
export const STALE_MS = 1_000;
const CHUNK_BYTES = 4_096;

interface Chunk {
  readonly file: string;
  readonly offset: number;
  readonly old: Buffer;
}

/** The contents that the files of a folder had at one time. */
export class Snapshot {
  readonly #folder: string;
  readonly #files: ReadonlyMap<string, Buffer>;

  constructor(folder: string) {
    this.#folder = folder;
    this.#files = new Map(filesBelow(folder).map((file) => [file, this.#read(file)]));
  }

  /** Whether any of the files has changed since. */
  isStale(): boolean {
    return this.#changedChunks().length > 0;
  }

  /** Gives one changed chunk its old contents back. Verified by reading it. Nothing else may write to the files. */
  restoreChunk(seed: Seed): CorruptionVerification {
    const changed = this.#changedChunks();
    if (changed.length === 0)
      return { holds: false, isDetected: false, evidence: { error: "no chunk has changed" } };
    const { file, offset, old } = random(seed, "stale-chunk").pick(changed);
    const fd = openSync(path.join(this.#folder, file), "r+");
    try {
      writeSync(fd, old, 0, old.length, offset);
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
    const holds = old.equals(this.#read(file).subarray(offset, offset + old.length));
    const evidence = { file, offset, bytes: old.length, changedChunks: changed.length };
    return { holds, isDetected: false, evidence };
  }

  /** A file keeps its length, so a chunk beyond the end of its snapshot is restored as zeros. */
  #changedChunks(): readonly Chunk[] {
    return [...this.#files].flatMap(([file, before]) => {
      const now = this.#read(file);
      const chunks: Chunk[] = [];
      if (now.equals(before)) return chunks;
      for (let offset = 0; offset < now.length; offset += CHUNK_BYTES) {
        const bytes = now.subarray(offset, offset + CHUNK_BYTES);
        const old = Buffer.concat([before.subarray(offset, offset + bytes.length)], bytes.length);
        if (!old.equals(bytes)) chunks.push({ file, offset, old });
      }
      return chunks;
    });
  }

  /** A running server can remove a file at any time. Such a file counts as empty. */
  #read(file: string): Buffer {
    try {
      return readFileSync(path.join(this.#folder, file));
    } catch (thrown) {
      if (errorCodeOf(thrown) === "ENOENT") return Buffer.alloc(0);
      throw thrown;
    }
  }
}

/**
 * The relative paths of all files in the folder, sorted. Some versions of Node.js follow links in a recursive listing,
 * and a node's link can lead to a folder of the host.
 */
export function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .flatMap((entry) => {
      if (!entry.isDirectory()) return entry.isFile() ? entry.name : [];
      return filesBelow(path.join(folder, entry.name)).map((it) => path.join(entry.name, it));
    })
    .sort();
}
