// The rules of a power loss, as a check that copies every file after every call.

const SECTOR = 512;
const PAGE = 4_096;

/** A call of fixtures/disk-calls.c. */
export interface TestCall {
  readonly what: string;
  readonly path: string;
  readonly other?: string;
  readonly offset?: number;
  readonly size?: number;
  readonly byte?: number;
}

interface NaiveFile {
  readonly versions: Buffer[];
  /** For each sector, and for the size: the oldest version that may be on the disk. */
  readonly oldest: number[];
  oldestSize: number;
  leastSize: number;
  /** The last state of the names that a data sync commits, and that a full one does. */
  namedAt: number;
  changedAt: number;
}

type Names = ReadonlyMap<string, NaiveFile>;

export const SYNCING_WRITES = ["O_SYNC", "O_DSYNC", "RWF_DSYNC", "msync"];

export class NaiveDisk {
  readonly #names: Names[];
  #oldestNames = 0;

  constructor(files: ReadonlyMap<string, Buffer> = new Map()) {
    this.#names = [new Map([...files].map(([path, data]) => [path, newFile(data)]))];
  }

  /** What the programs see. */
  get files(): ReadonlyMap<string, Buffer> {
    return new Map([...this.#now].map(([path, file]) => [path, dataOf(file)]));
  }

  apply(call: TestCall): void {
    const { what, path, other = "", offset = 0, size = 0, byte } = call;
    const file = this.#now.get(path) as NaiveFile;
    const source = this.#now.get(other) as NaiveFile;
    if (what === "create") this.#name([path, newFile(Buffer.alloc(0))]);
    else if (what === "O_TMPFILE") this.#name([path, newFile(Buffer.alloc(size, byte))]);
    else if (what === "link") this.#name([path, source]);
    else if (what === "unlink") this.#name([path, undefined]);
    else if (what === "exchange") this.#name([path, source], [other, file]);
    else if (what === "rename") this.#name([path, source], [other, undefined]);
    else if (what === "syncfs" || path === ".") {
      this.#oldestNames = this.#names.length - 1;
      if (what === "syncfs") for (const it of this.#now.values()) this.#sync(it, 0, 1e6, true);
    } else if (what.endsWith("datasync") || what === "fsync")
      this.#sync(file, 0, 1e6, what === "fsync");
    else if (what !== "sync_file_range") {
      file.versions.push(changed(dataOf(file), call, source && dataOf(source)));
      if (!/^(store|mprotect|msync|fallocate|f?truncate|O_TRUNC)$/.test(what))
        file.changedAt = this.#names.length - 1;
      if (/trunc/i.test(what)) file.leastSize = 0;
      if (SYNCING_WRITES.includes(what)) this.#sync(file, offset, offset + size, what === "O_SYNC");
    }
  }

  /** Whether a power loss may leave these files. */
  allows(files: ReadonlyMap<string, Buffer>): boolean {
    return this.#names
      .slice(this.#oldestNames)
      .some(
        (names) =>
          names.size === files.size &&
          [...names].every(
            ([path, file]) => files.has(path) && isPossible(file, files.get(path) as Buffer),
          ),
      );
  }

  get #now(): Names {
    return this.#names.at(-1) as Names;
  }

  #name(...changes: readonly (readonly [string, NaiveFile | undefined])[]): void {
    const names = new Map(this.#now);
    for (const [path, file] of changes) {
      if (file) file.namedAt = this.#names.length;
      if (file) names.set(path, file);
      else names.delete(path);
    }
    this.#names.push(names);
  }

  #sync(file: NaiveFile, from: number, to: number, isFull: boolean): void {
    const last = file.versions.length - 1;
    const end = Math.ceil(to / PAGE) * PAGE;
    for (let at = from - (from % PAGE); at < end; at += SECTOR) file.oldest[at / SECTOR] = last;
    if (to >= dataOf(file).length) file.oldestSize = last;
    file.leastSize = Math.max(file.leastSize, Math.min(to, dataOf(file).length));
    this.#oldestNames = Math.max(this.#oldestNames, file.namedAt, isFull ? file.changedAt : 0);
  }
}

function newFile(data: Buffer): NaiveFile {
  return { versions: [data], oldest: [], oldestSize: 0, leastSize: 0, namedAt: 0, changedAt: 0 };
}

function dataOf({ versions }: NaiveFile): Buffer {
  return versions.at(-1) as Buffer;
}

function changed(old: Buffer, call: TestCall, source: Buffer | undefined): Buffer {
  const { what, offset = 0, size = 0, byte } = call;
  const resized = (length: number) =>
    Buffer.concat([old], length).fill(0, Math.min(old.length, length));
  if (/trunc/i.test(what)) return resized(what === "O_TRUNC" ? 0 : size);
  if (what === "append") return Buffer.concat([old, Buffer.alloc(size, byte)]);
  const data = resized(what === "punch" ? old.length : Math.max(old.length, offset + size));
  if (what === "punch" || what === "zero") data.subarray(offset, offset + size).fill(0);
  else if (what !== "fallocate") (source ?? Buffer.alloc(size, byte)).copy(data, offset, 0, size);
  return data;
}

function isPossible({ leastSize, oldest, oldestSize, versions }: NaiveFile, data: Buffer): boolean {
  const sizes = versions.slice(oldestSize).map(({ length }) => length);
  const isBetween = data.length >= Math.min(...sizes) && data.length <= Math.max(...sizes);
  // The kernel may have written a part of an append, or a synced range.
  if (data.length < leastSize || !isBetween) return false;
  for (let at = 0; at < data.length; at += SECTOR) {
    const sector = data.subarray(at, at + SECTOR);
    const isVersion = (it: Buffer): boolean => {
      const own = Buffer.alloc(sector.length);
      it.subarray(at, at + sector.length).copy(own);
      return own.equals(sector);
    };
    if (!versions.slice(oldest[at / SECTOR] ?? 0).some(isVersion)) return false;
  }
  return true;
}
