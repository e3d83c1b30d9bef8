import type { Json } from "../core/values/json.ts";
import { DiskSpace } from "./disk-space.ts";
import type { DiskContents } from "./program.ts";

/**
 * The host's side of a program's {@link Disk}, with the same guarantees. `R` is the stored form of a record: a JSON
 * line for files, or a deep copy in the simulator.
 */
export interface RecordStore<R> {
  /** Call this as soon as the program writes, so that later changes to the object do not affect the stored record. */
  encode(record: Json): R;
  /** In a file-backed store, the record survives a process crash once this returns. Throws if the write fails. */
  append(file: string, record: R): void;
  /** Atomically replaces the file's records, with the same durability as {@link RecordStore.append}. */
  overwrite(file: string, records: readonly R[]): void;
  /** Always calls `done` asynchronously. */
  sync(done: () => void): void;
}

/** A store, and its contents at the time it was opened. */
export interface OpenedStore {
  readonly store: RecordStore<string>;
  readonly recovered: DiskContents;
  /** The torn tails that were discarded, at most one per file. */
  readonly corruption: readonly DiskCorruption[];
}

export interface DiskCorruption {
  readonly file: string;
  /** The offset of the first bad record. Everything from there on was discarded. */
  readonly atByte: number;
  readonly lostBytes: number;
  readonly problem: string;
}

/** A store that persists nothing, for nodes without a data folder. */
export function openMemoryStore(space = new DiskSpace(false)): OpenedStore {
  const write = (): void => space.check();
  return {
    store: {
      encode: JSON.stringify,
      append: write,
      overwrite: write,
      sync: (done) => setImmediate(done),
    },
    recovered: new Map(),
    corruption: [],
  };
}
