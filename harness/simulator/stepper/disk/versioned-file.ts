import type { ByteRange } from "./events.ts";

export const BLOCK_BYTES = 4_096;
const SECTOR_BYTES = 512;

export interface Change {
  /** Counts all changes of the disk. */
  readonly number: number;
  readonly atUs: number;
  /** How many entries of the journal were made up to this change. */
  readonly entries: number;
  /** Whether the change is the last of those entries itself, as a truncation is. A write is not. */
  readonly isEntry: boolean;
}

/** What a change replaced within one block. */
interface Undo {
  readonly change: Change;
  readonly start: number;
  readonly end: number;
  /** Null for zeros. */
  readonly old: Buffer | null;
  /** Whether the block was not on the disk yet. Only the journal makes such a block a part of its file. */
  readonly isNew: boolean;
}

interface Size {
  readonly size: number;
  /** Null for the size that is on the disk. */
  readonly change: Change | null;
}

/** What a power loss does to one file. */
export interface Survival {
  /** How many entries of the journal survive. */
  readonly entries: number;
  /** How many of these writes survive, from the first. It is called for each sector, and for the size. */
  count(writes: readonly Change[], of: "sector" | "size"): number;
  /** Where a write that extended the file from `least` to `most` bytes is cut off. */
  tear(least: number, most: number): number;
}

/** The part of a write within one sector. */
export interface Piece {
  readonly change: Change;
  readonly offset: number;
  readonly bytes: number;
}

export interface FileLoss {
  readonly sizeBefore: number;
  readonly lost: readonly Piece[];
  readonly kept: readonly Piece[];
  /** The blocks whose contents the power loss changes. */
  readonly blocks: readonly number[];
}

/** The contents of a file as programs see them, and the versions that each sector had since its last sync. */
export class VersionedFile {
  /** How many entries of the journal a sync of the data commits, and how many a full sync does. */
  dataEntries = 0;
  allEntries = 0;
  /** The changes up to this number may have left the page cache for the disk, so a failed sync does not drop them. */
  submitted = 0;
  /** A missing block is a hole. */
  readonly blocks = new Map<number, Buffer>();
  readonly #undos = new Map<number, Undo[]>();
  /** The writes to the blocks that a failed sync has marked as clean. They are only in the page cache. */
  readonly #dropped = new Map<number, Undo[]>();
  #sizes: Size[];

  constructor(size = 0) {
    this.#sizes = [{ size, change: null }];
  }

  get size(): number {
    return (this.#sizes.at(-1) as Size).size;
  }

  get isSynced(): boolean {
    return this.#undos.size === 0 && this.#sizes.length === 1;
  }

  write(offset: number, bytes: Buffer, change: Change): void {
    const { size } = this;
    for (let done = 0; done < bytes.length; ) {
      const index = Math.floor((offset + done) / BLOCK_BYTES);
      const start = offset + done - index * BLOCK_BYTES;
      const end = Math.min(BLOCK_BYTES, start + bytes.length - done);
      if (this.#remember(index, start, end, change, offset + done >= size).isNew)
        this.dataEntries = change.entries;
      const block = this.blocks.get(index) ?? Buffer.alloc(BLOCK_BYTES);
      this.blocks.set(index, block);
      done += bytes.copy(block, start, done, done + end - start);
    }
    this.allEntries = change.entries;
    if (offset + bytes.length <= size) return;
    this.dataEntries = change.entries;
    this.#sizes.push({ size: offset + bytes.length, change });
  }

  /** Returns how many blocks this frees. */
  resize(size: number, change: Change): number {
    const freed = this.zero({ offset: size, size: Number.POSITIVE_INFINITY }, change);
    this.#sizes.push({ size, change });
    return freed;
  }

  /** Returns how many blocks this frees. */
  zero(range: ByteRange, change: Change): number {
    this.dataEntries = this.allEntries = change.entries;
    const count = this.blocks.size;
    const rest = { ...range, size: Math.min(range.size, this.#blockEnd - range.offset) };
    for (const index of indexesIn(this.blocks, rest)) {
      const start = Math.max(0, rest.offset - index * BLOCK_BYTES);
      const end = Math.min(BLOCK_BYTES, rest.offset + rest.size - index * BLOCK_BYTES);
      this.#remember(index, start, end, change, false);
      if (end - start === BLOCK_BYTES) this.blocks.delete(index);
      else this.blocks.get(index)?.fill(0, start, end);
    }
    return count - this.blocks.size;
  }

  /** Forgets the older versions of a range. The journal must be committed up to the file's last entry among them. */
  sync(range: ByteRange, lastChange: number): void {
    const isLater = (change: Change | null): boolean => (change?.number ?? 0) > lastChange;
    for (const index of indexesIn(this.#undos, range)) {
      const later = this.#undos.get(index)?.filter(({ change }) => isLater(change)) ?? [];
      if (later.length > 0) this.#undos.set(index, later);
      else this.#undos.delete(index);
    }
    const earlier = this.#sizes.filter(({ change }) => !isLater(change));
    const base = earlier.findLastIndex(({ change }) => change?.isEntry ?? true);
    const saved = Math.min(range.offset + range.size, (earlier.at(-1) as Size).size);
    const size = Math.max((earlier[base] as Size).size, saved);
    const rest = this.#sizes.slice(base + 1).filter((it) => isLater(it.change) || it.size > size);
    this.#sizes = [{ size, change: null }, ...rest];
  }

  /** No later sync saves the dirty blocks of this range, unless they are written again. */
  failSync(range: ByteRange): void {
    for (const index of indexesIn(this.#undos, range)) {
      const undos = this.#undos.get(index) ?? [];
      const kept = undos.findLastIndex(
        ({ change }) => change.isEntry || change.number <= this.submitted,
      );
      if (kept + 1 < undos.length) this.#dropped.set(index, undos.splice(kept + 1));
      if (undos.length === 0) this.#undos.delete(index);
    }
  }

  /** Makes blocks dirty again after a failed sync. Default: all. */
  redirty(indexes: Iterable<number> = this.#dropped.keys()): void {
    for (const index of indexes) {
      const dropped = this.#dropped.get(index);
      if (dropped) this.#undos.set(index, [...(this.#undos.get(index) ?? []), ...dropped]);
      this.#dropped.delete(index);
    }
  }

  /** Gives the blocks of failed syncs the contents that the disk has, and returns them. The size stays. */
  evict(): readonly number[] {
    const indexes = [...this.#dropped.keys()];
    for (const [index, undos] of this.#dropped)
      for (const it of undos.toReversed()) this.#undo(index, it, it.start, it.end);
    this.#dropped.clear();
    return indexes;
  }

  /** Gives the size and each sector one of its versions. Afterward, everything is on the disk. */
  losePower(survival: Survival): FileLoss {
    const sizeBefore = this.size;
    const size = this.#survivingSize(survival);
    const [lost, kept, blocks]: [Piece[], Piece[], number[]] = [[], [], []];
    for (const [index, undos] of this.#undos) {
      const base = index * BLOCK_BYTES;
      let isChanged = false;
      for (let from = 0; from < BLOCK_BYTES; from += SECTOR_BYTES) {
        const to = from + SECTOR_BYTES;
        const own = undos.filter(({ end, start }) => start < to && end > from);
        const [least, count] = survivorsOf(own, size - base, to, survival);
        for (const [at, undo] of [...own.entries()].slice(least).reverse()) {
          const [start, end] = [Math.max(from, undo.start), Math.min(to, undo.end)];
          const piece = { change: undo.change, offset: base + start, bytes: end - start };
          if (!undo.change.isEntry) (at < count ? kept : lost).push(piece);
          if (at >= count) this.#undo(index, undo, start, end);
        }
        isChanged ||= count < own.length;
      }
      if (isChanged && base < size) blocks.push(index);
      if (base >= size) this.blocks.delete(index);
    }
    lost.push(...this.#cutOff(size, survival.entries, new Set(lost.map(({ change }) => change))));
    this.blocks.get(Math.floor(size / BLOCK_BYTES))?.fill(0, size % BLOCK_BYTES);
    this.#undos.clear();
    this.#sizes = [{ size, change: null }];
    return { sizeBefore, lost, kept, blocks };
  }

  get #blockEnd(): number {
    return Math.ceil(this.size / BLOCK_BYTES) * BLOCK_BYTES;
  }

  #remember(index: number, start: number, end: number, change: Change, isAppend: boolean): Undo {
    this.redirty([index]);
    const block = this.blocks.get(index);
    const undos = this.#undos.get(index) ?? [];
    const old = block && !isAppend ? Buffer.from(block.subarray(start, end)) : null;
    const undo = { change, start, end, old, isNew: !block || (undos.at(-1)?.isNew ?? false) };
    undos.push(undo);
    this.#undos.set(index, undos);
    return undo;
  }

  #undo(index: number, undo: Undo, start: number, end: number): void {
    const block = this.blocks.get(index) ?? Buffer.alloc(BLOCK_BYTES);
    this.blocks.set(index, block);
    if (undo.old) undo.old.copy(block, start, start - undo.start, end - undo.start);
    else block.fill(0, start, end);
  }

  /** The appends that are lost only with the size, because the sync of another range has saved their pages. */
  #cutOff(size: number, entries: number, known: ReadonlySet<Change>): readonly Piece[] {
    const base = this.#sizes.findLastIndex(
      ({ change }) => change === null || (change.isEntry && change.entries <= entries),
    );
    return this.#sizes.slice(base + 1).flatMap(({ change, size: end }, at) => {
      const offset = Math.max(size, (this.#sizes[base + at] as Size).size);
      return change && !change.isEntry && end > offset && !known.has(change)
        ? { change, offset, bytes: end - offset }
        : [];
    });
  }

  /** The size is a part of the journal, so it cannot be newer than the first entry that is lost. */
  #survivingSize({ count, entries, tear }: Survival): number {
    const possible = this.#sizes.filter(({ change }) => (change?.entries ?? 0) <= entries);
    const sizes = possible.slice(possible.findLastIndex(({ change }) => change?.isEntry ?? true));
    const writes = sizes.slice(1).map(({ change }) => change as Change);
    const at = count(writes, "size");
    const { size } = sizes[at] as Size;
    return at === 0 ? size : tear((sizes[at - 1] as Size).size, size);
  }
}

/**
 * Returns how many changes of a sector must survive, and how many do.
 * @param size the surviving size of the file, from the start of the block.
 */
function survivorsOf(
  undos: readonly Undo[],
  size: number,
  sectorEnd: number,
  { count, entries }: Survival,
): readonly [least: number, count: number] {
  const least =
    undos.findLastIndex(({ change }) => change.isEntry && change.entries <= entries) + 1;
  const writes: Change[] = [];
  for (const { change, end, isNew } of undos.slice(least)) {
    const needsLostEntry = (change.isEntry || isNew) && change.entries > entries;
    if (needsLostEntry || Math.min(end, sectorEnd) > size) break;
    writes.push(change);
  }
  return [least, least + (writes.length > 0 ? count(writes, "sector") : 0)];
}

/** The blocks of a range that are in the map. The cost follows the smaller of the two. */
function indexesIn(
  map: ReadonlyMap<number, unknown>,
  { offset, size }: ByteRange,
): readonly number[] {
  if (size <= 0) return [];
  const [first, end] = [Math.floor(offset / BLOCK_BYTES), Math.ceil((offset + size) / BLOCK_BYTES)];
  if (end - first > map.size) return [...map.keys()].filter((it) => it >= first && it < end);
  return Array.from({ length: end - first }, (_, at) => first + at).filter((it) => map.has(it));
}
