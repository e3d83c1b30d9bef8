import type { Random } from "../../core/random.ts";

export type Inode = File | Directory | Symlink;

/** The time of everything that exists before the run. A real time would differ between checkouts. */
const INITIAL_TIME_MS = Date.UTC(2000, 0, 1);

class Metadata {
  /** Assigned by the volume when the inode is first linked. */
  ino = 0;
  links = 0;
  mode: number;
  atimeMs: number;
  mtimeMs: number;
  readonly birthtimeMs: number;

  constructor(mode: number, nowMs = INITIAL_TIME_MS) {
    this.mode = mode & 0o7777;
    this.atimeMs = this.mtimeMs = this.birthtimeMs = nowMs;
  }
}

export class Directory extends Metadata {
  readonly kind = "directory";
  readonly entries = new Map<string, Inode>();
  /** The real directory whose entries have yet to be copied into {@link Directory.entries}. */
  unread: string | null = null;
}

export class Symlink extends Metadata {
  readonly kind = "symlink";
  readonly target: string;

  constructor(target: string, nowMs: number) {
    super(0o777, nowMs);
    this.target = target;
  }
}

/** An unsynced write or truncation, with what is needed to undo it. */
interface Change {
  readonly sequence: number;
  readonly position: number;
  readonly length: number;
  readonly sizeBefore: number;
  /** The previous bytes from `position` on. */
  readonly replaced: Buffer;
}

/** What a power loss did to the unsynced changes of a file. */
export interface FileLoss {
  readonly lost: number;
  readonly kept: number;
  readonly isTorn: boolean;
  /** The sequence numbers of the lost changes. */
  readonly sequences: readonly number[];
}

/** A file's current contents, and an undo log of the changes since its last sync. */
export class File extends Metadata {
  readonly kind = "file";
  /** Reads the initial contents of a real file, which happens on first use. */
  unread: (() => Buffer) | null = null;
  #buffer: Buffer = Buffer.alloc(0);
  #size = 0;
  #unsynced: Change[] = [];

  get size(): number {
    this.#load();
    return this.#size;
  }

  get unsyncedCount(): number {
    return this.#unsynced.length;
  }

  /** A copy of at most `length` bytes. */
  read(position: number, length: number): Buffer {
    const end = Math.min(position + length, this.size);
    return Buffer.from(this.#buffer.subarray(Math.min(position, end), end));
  }

  write(position: number, bytes: Uint8Array, sequence: number): void {
    const { length } = bytes;
    const replaced = this.read(position, length);
    this.#unsynced.push({ sequence, position, length, sizeBefore: this.#size, replaced });
    this.#resize(Math.max(this.#size, position + length));
    this.#buffer.set(bytes, position);
  }

  truncate(size: number, sequence: number): void {
    const replaced = this.read(size, Number.POSITIVE_INFINITY);
    this.#unsynced.push({ sequence, position: size, length: 0, sizeBefore: this.#size, replaced });
    this.#resize(size);
  }

  /** Makes the changes up to and including `sequence` durable. */
  sync(sequence: number): void {
    this.#unsynced = this.#unsynced.filter((change) => change.sequence > sequence);
  }

  /** Keeps a random prefix of the unsynced changes. The first lost write may be torn: its first bytes survive. */
  losePower(rng: Random): FileLoss {
    const kept = keptCount(this.#unsynced.length, rng);
    const lost = this.#unsynced.slice(kept);
    const first = lost[0];
    const isTorn = first !== undefined && first.length > 1 && rng.chance(1, 4);
    for (const change of lost.slice(1).reverse()) this.#undo(change, 0);
    if (first) this.#undo(first, isTorn ? rng.between(1, first.length - 1) : 0);
    this.#unsynced = [];
    return { lost: lost.length, kept, isTorn, sequences: lost.map(({ sequence }) => sequence) };
  }

  #undo({ position, sizeBefore, replaced }: Change, keptBytes: number): void {
    this.#resize(keptBytes === 0 ? sizeBefore : Math.max(sizeBefore, position + keptBytes));
    if (keptBytes < replaced.length) replaced.copy(this.#buffer, position + keptBytes, keptBytes);
  }

  #resize(size: number): void {
    if (size > this.#buffer.length) {
      const larger = Buffer.alloc(Math.max(size, 2 * this.#buffer.length));
      this.#buffer.copy(larger, 0, 0, this.#size);
      this.#buffer = larger;
    } else if (size < this.#size) this.#buffer.fill(0, size, this.#size);
    this.#size = size;
  }

  #load(): void {
    if (this.unread === null) return;
    this.#buffer = this.unread();
    this.#size = this.#buffer.length;
    this.unread = null;
  }
}

/** How many unsynced changes survive a power loss. Half of the time none do, which is the most common real outcome. */
export function keptCount(unsynced: number, rng: Random): number {
  return rng.chance(1, 2) ? 0 : rng.between(0, unsynced);
}
