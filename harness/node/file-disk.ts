import { HarnessError, messageOf } from "../core/errors.ts";
import type { Json } from "../core/values/json.ts";
import { decodeRecords, type LineCorruption } from "./decode-records.ts";
import type { DiskIo } from "./disk-io.ts";
import { encodeOverwrite, encodeRecord, rebase } from "./record-line.ts";
import type { DiskCorruption, OpenedStore, RecordStore } from "./record-store.ts";

const FILE_NAME = /^[A-Za-z0-9][A-Za-z0-9_-]*$/;
/** A file is compacted when more than this many bytes precede its last overwrite. */
const MAX_OBSOLETE_BYTES = 1024 * 1024;

/** A write or fsync failed. The message is complete enough to show to the user without a stack trace. */
export class DiskFailure extends Error {
  constructor(action: string, cause: unknown) {
    super(`The disk failed: ${action}: ${messageOf(cause)}`, { cause });
    this.name = "DiskFailure";
  }
}

/**
 * Opens a store backed by real files, with one JSON line per record. Overwrites are also appended. A write has reached
 * the operating system when it returns, so it survives a process crash, but a power loss discards whatever was not
 * synced. Torn tails left by a crash are truncated on opening.
 *
 * Recovered data is synced on opening, even if the previous process had not synced it, because the program acts on that
 * data and would never sync it again.
 * @param onFailure called with a {@link DiskFailure} if an fsync fails. The node must then crash: the state on disk is
 * unknown, and a retried fsync may falsely succeed (Rebello et al., "Can Applications Recover from fsync Failures?",
 * USENIX ATC 2020). A failed write throws a DiskFailure instead.
 * @throws HarnessError with the file, line and byte if a file has corruption that a crash cannot explain. No file is
 * modified in that case. A node that continued without the lost data would break its guarantees.
 */
export function openFileDisk(io: DiskIo, onFailure: (failure: DiskFailure) => void): OpenedStore {
  const recovered = new Map<string, readonly Json[]>();
  const lost: DiskCorruption[] = [];
  const sizes = new Map<string, FileSize>();
  const files = io.files().map((file) => ({ file, bytes: io.read(file) }));
  const decoded = files.map(({ file, bytes }) => ({ file, bytes, ...decodeRecords(file, bytes) }));
  for (const { file, corruption } of decoded)
    if (corruption) throw corruptionError(io.placeOf(file), corruption);
  for (const { file, bytes, goodBytes, liveFrom, records, tail } of decoded) {
    attempt(`recover '${file}'`, () => io.settle(file, goodBytes));
    if (tail !== null)
      lost.push({ file, atByte: goodBytes, lostBytes: bytes.length - goodBytes, problem: tail });
    recovered.set(file, records);
    sizes.set(file, { bytes: goodBytes, liveFrom });
  }
  return { store: new GroupCommitStore(io, sizes, onFailure), recovered, corruption: lost };
}

function corruptionError(place: string, { line, atByte, problem }: LineCorruption): HarnessError {
  return new HarnessError(
    `This node's disk is corrupted: ${place}, line ${line}, byte ${atByte}: ${problem}. A crash cannot cause this. ` +
      "Durable records are lost, so the node refuses to start.",
    {
      hint: "Restore its data folder from a backup, or empty the folder and add the node to the cluster as a new member.",
    },
  );
}

interface FileSize {
  readonly bytes: number;
  /** Bytes before this offset have been superseded by an overwrite. */
  readonly liveFrom: number;
}

/** Group commit: all syncs requested while a commit is in progress share the next commit. */
class GroupCommitStore implements RecordStore<string> {
  readonly #io: DiskIo;
  readonly #sizes: Map<string, FileSize>;
  readonly #onFailure: (failure: DiskFailure) => void;
  #unsynced = new Set<string>();
  #waiting: (() => void)[] = [];
  #committing = false;

  constructor(io: DiskIo, sizes: Map<string, FileSize>, onFailure: (failure: DiskFailure) => void) {
    this.#io = io;
    this.#sizes = sizes;
    this.#onFailure = onFailure;
  }

  encode(record: Json): string {
    return JSON.stringify(record);
  }

  append(file: string, record: string): void {
    checkName(file);
    const { bytes: at, liveFrom } = this.#sizeOf(file);
    this.#write(file, encodeRecord({ file, at }, record), liveFrom);
  }

  overwrite(file: string, records: readonly string[]): void {
    checkName(file);
    const { bytes: at } = this.#sizeOf(file);
    this.#write(file, encodeOverwrite({ file, at }, records), at);
  }

  sync(done: () => void): void {
    this.#waiting.push(done);
    if (this.#committing) return;
    this.#committing = true;
    queueMicrotask(() =>
      this.#commitAll().catch((cause) => this.#onFailure(new DiskFailure("sync", cause))),
    );
  }

  #sizeOf(file: string): FileSize {
    return this.#sizes.get(file) ?? { bytes: 0, liveFrom: 0 };
  }

  #write(file: string, text: string, liveFrom: number): void {
    this.#unsynced.add(file);
    const bytes = attempt(`write to '${file}'`, () => this.#io.append(file, text));
    this.#sizes.set(file, { bytes, liveFrom });
  }

  async #commitAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting;
      const unsynced = this.#unsynced;
      this.#waiting = [];
      this.#unsynced = new Set();
      for (const file of unsynced) {
        await this.#io.sync(file);
        this.#compact(file);
      }
      for (const done of waiting) done();
    }
    this.#committing = false;
  }

  #compact(file: string): void {
    const { liveFrom } = this.#sizeOf(file);
    if (liveFrom <= MAX_OBSOLETE_BYTES) return;
    const bytes = this.#io.replace(file, rebase(file, this.#io.read(file), liveFrom));
    this.#sizes.set(file, { bytes, liveFrom: 0 });
  }
}

function attempt<T>(action: string, run: () => T): T {
  try {
    return run();
  } catch (thrown) {
    throw new DiskFailure(action, thrown);
  }
}

function checkName(file: string): void {
  if (!FILE_NAME.test(file))
    throw new Error(`'${file}' is not a valid file name: use letters, digits, "-" and "_".`);
}
