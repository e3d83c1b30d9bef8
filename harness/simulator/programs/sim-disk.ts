import type { FileCorruption } from "../../core/faults/fault-types.ts";
import { random, type Seed } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";
import { copyJson } from "../../node/copy-json.ts";
import type { DiskContents } from "../../node/program.ts";
import type { RecordStore } from "../../node/record-store.ts";
import {
  cutOff,
  type HitLine,
  isOfLine,
  type LineCorruption,
  type LinedFile,
  lineCount,
  pickLineToCorrupt,
} from "./lined-file.ts";

interface Write {
  readonly file: string;
  readonly replaces: boolean;
  readonly records: readonly Json[];
}

/** Starts a sync and calls back when it completes. Callbacks run in order, and never after the node has exited. */
export type StartSync = (done: () => void) => void;

/** `replaces` is true if the write replaces the file instead of appending to it. */
export type WriteListener = (write: { readonly replaces: boolean }) => void;

/** The unsynced writes affected by a power loss. */
export interface LostWrites {
  readonly lost: number;
  readonly kept: number;
  /** The number of files whose first lost record was half written. Recovery drops the record but keeps the file. */
  readonly torn: number;
}

/**
 * An in-memory disk. All writes survive a process crash. After a power loss, each file keeps its synced writes and an
 * arbitrary prefix of its unsynced writes.
 */
export class SimDisk {
  readonly #synced = new Map<string, LinedFile>();
  readonly #writeListeners = new Set<WriteListener>();
  #unsynced: Write[] = [];
  #refusal: string | null = null;
  isFull = false;

  /** Why the host refuses to start on this disk, or null if it can start. */
  get refusal(): string | null {
    return this.#refusal;
  }

  get unsyncedCount(): number {
    return this.#unsynced.length;
  }

  /** Calls `listener` after every write. Returns a function that unsubscribes it. */
  onWritten(listener: WriteListener): () => void {
    this.#writeListeners.add(listener);
    return () => this.#writeListeners.delete(listener);
  }

  /** Opens the disk for one incarnation of a node. */
  open(startSync: StartSync): RecordStore<Json> {
    const write = (file: string, replaces: boolean, records: readonly Json[]): void => {
      if (this.isFull) throw new Error("its disk is full");
      this.#unsynced.push({ file, replaces, records });
      for (const listener of this.#writeListeners) listener({ replaces });
    };
    return {
      encode: copyJson,
      append: (file, record) => write(file, false, [record]),
      overwrite: (file, records) => write(file, true, records),
      sync: (done) => {
        const covered = this.#unsynced.at(-1);
        startSync(() => {
          const count = covered ? this.#unsynced.indexOf(covered) + 1 : 0;
          for (const one of this.#unsynced.splice(0, count)) applyWrite(this.#synced, one);
          done();
        });
      },
    };
  }

  /** For each file, discards a random suffix of the unsynced writes. */
  losePower(seed: Seed): LostWrites {
    const rng = random(seed, "lost-writes");
    const cutOff = new Set<string>();
    let [kept, torn] = [0, 0];
    for (const write of this.#unsynced) {
      if (cutOff.has(write.file)) continue;
      if (rng.chance(1, 2)) {
        applyWrite(this.#synced, write);
        kept++;
        continue;
      }
      cutOff.add(write.file);
      if (write.replaces || !rng.chance(1, 2)) continue;
      applyWrite(this.#synced, { ...write, records: [] });
      torn++;
    }
    const lost = this.#unsynced.length - kept;
    this.#unsynced = [];
    return { lost, kept, torn };
  }

  /** Whether the disk has any data that this kind of corruption applies to. */
  canCorrupt(corruption: FileCorruption): boolean {
    const counts = this.#lineCounts();
    if (isOfLine(corruption)) return pickLineToCorrupt(counts, corruption) !== null;
    return corruption.bound === "none" && [...counts.values()].some((count) => count > 0);
  }

  /**
   * Applies the effect that the corruption has on recovery: the host either refuses to start, or mistakes the bad end
   * of a file for a crash and truncates it. Returns null if this kind of corruption applies to no data.
   */
  corruption(corruption: LineCorruption): HitLine | null {
    const hit = pickLineToCorrupt(this.#lineCounts(), corruption);
    this.#settle();
    const held = hit && this.#synced.get(hit.file);
    if (!held) return null;
    if (hit.isDetected) this.#refusal ??= `line ${hit.line + 1} of '${hit.file}' is corrupt`;
    else this.#synced.set(hit.file, cutOff(held, hit.line));
    return hit;
  }

  /** Removes all files, as if the disk were replaced. */
  wipe(): { readonly files: readonly string[] } {
    this.#settle();
    const files = [...this.#synced.keys()];
    this.#synced.clear();
    return { files };
  }

  /** The disk's contents, including unsynced writes. */
  contents(): DiskContents {
    this.#settle();
    const files = new Map<string, readonly Json[]>();
    for (const [file, { records }] of this.#synced) files.set(file, copyJson(records));
    return files;
  }

  /** The line count of each file, including unsynced writes. */
  #lineCounts(): ReadonlyMap<string, number> {
    const counts = new Map([...this.#synced].map(([file, held]) => [file, lineCount(held)]));
    for (const { file, records, replaces } of this.#unsynced)
      counts.set(file, records.length + (replaces ? 1 : (counts.get(file) ?? 0)));
    return counts;
  }

  /** Applies all unsynced writes. After a process crash, the machine still flushes them eventually. */
  #settle(): void {
    for (const write of this.#unsynced.splice(0)) applyWrite(this.#synced, write);
  }
}

function applyWrite(files: Map<string, LinedFile>, { file, replaces, records }: Write): void {
  const before = files.get(file);
  if (replaces) {
    const previous = before ? { ...before, previous: null } : null;
    files.set(file, { records: [...records], overwritten: records.length, previous });
  } else if (before) for (const record of records) before.records.push(record);
  else files.set(file, { records: [...records], overwritten: null, previous: null });
}
