// What a power loss can take from a data folder. The rules are those of ext4, and README.md lists them.

import { constants } from "node:fs";
import { assertNever } from "../../../core/assert.ts";
import type { DiskChange, Removal, Sync } from "./events.ts";
import { type Change, type FileLoss, type Survival, VersionedFile } from "./versioned-file.ts";

/** By default, Linux writes changes to the disk after this long. */
const WRITEBACK_US = 30e6;
const WHOLE_FILE = { offset: 0, size: Number.POSITIVE_INFINITY };

/** A name that was removed, with its file if it was a regular one. */
export interface Removed extends Removal {
  readonly file: VersionedFile | undefined;
}

/** A change of names or of a file's layout. A power loss keeps a prefix of these. */
export type Entry = { readonly change: Change; readonly freedBlocks: number } & (
  | { readonly kind: "created"; readonly path: string }
  | { readonly kind: "removed"; readonly removed: Removed }
  | {
      readonly kind: "renamed" | "exchanged";
      readonly path: string;
      readonly oldPath: string;
      readonly removed: Removed | null;
    }
  | { readonly kind: "resized" | "zeroed"; readonly file: VersionedFile }
);

/** The choices of one power loss. */
export interface LossChoices {
  /** How many of these entries survive, from the first. */
  entries(open: readonly Change[]): number;
  /** Called once for each file with unsynced changes. */
  forFile(): Omit<Survival, "entries">;
}

export interface Loss {
  /** In the order in which they were made. */
  readonly entries: readonly Entry[];
  readonly files: ReadonlyMap<VersionedFile, FileLoss>;
}

/** A copy of a data folder's files, with the changes that are not on the disk yet. */
export class UnsyncedChanges {
  /** The regular files, by inode. */
  readonly files: Map<number, VersionedFile>;
  #changes = 0;
  /** The entries that are not committed, and the number of those before them. */
  readonly #open: Entry[] = [];
  #committed = 0;
  /** Since when each file has had unsynced changes, oldest first. */
  readonly #dirty = new Map<VersionedFile, number>();
  /** The files that have had a failed sync since the node started. */
  readonly #failed = new Set<VersionedFile>();
  #replaced: Removed | null = null;

  constructor(files: ReadonlyMap<number, VersionedFile> = new Map()) {
    this.files = new Map(files);
  }

  /** The number of changes so far. */
  get count(): number {
    return this.#changes;
  }

  /** Ignores changes of a file without a name, which no power loss can bring back. */
  apply(change: DiskChange, nowUs: number): void {
    this.writeBack(nowUs);
    if (change.kind === "wrote" || change.kind === "resized" || change.kind === "zeroed") {
      const file = this.files.get(change.inode);
      if (file) this.#changeContents(file, change, nowUs);
    } else this.#changeNames(change, nowUs);
  }

  /** Returns what to call when the sync has ended. It saves only the changes that were made before this call. */
  startSync(sync: Sync): () => void {
    const lastChange = this.#changes;
    const file = this.files.get(sync.inode);
    const files = sync.inode === 0 ? [...this.#dirty.keys()] : file ? [file] : [];
    for (const it of files) it.submitted = lastChange;
    // The sync of a folder commits the whole journal.
    const entries = (sync.isDataOnly ? file?.dataEntries : file?.allEntries) ?? this.#entryCount;
    return () => {
      this.#commit(entries);
      for (const it of files) {
        it.sync(sync, lastChange);
        if (it.isSynced) this.#dirty.delete(it);
      }
    };
  }

  failSync(sync: Sync, nowUs: number): void {
    this.writeBack(nowUs);
    const file = this.files.get(sync.inode);
    file?.failSync(sync);
    if (file) this.#failed.add(file);
  }

  /** A program may store the same bytes again through a mapping, which the stepper cannot see. */
  onMapped(inode: number, nowUs: number): void {
    const file = this.files.get(inode);
    if (!file || !this.#failed.delete(file)) return;
    file.redirty();
    if (!this.#dirty.has(file)) this.#dirty.set(file, nowUs);
  }

  /** Removes the pages of failed syncs from the page cache. Returns the blocks that this changes. */
  evict(): ReadonlyMap<VersionedFile, readonly number[]> {
    const evicted = [...this.#failed].map((it) => [it, it.evict()] as const);
    this.#failed.clear();
    return new Map(evicted.filter(([, blocks]) => blocks.length > 0));
  }

  /** Saves what the kernel has written by now on its own. */
  writeBack(nowUs: number): void {
    for (const [file, sinceUs] of this.#dirty) {
      if (nowUs - sinceUs < WRITEBACK_US) break;
      this.#commit(file.dataEntries);
      file.sync(WHOLE_FILE, this.#changes);
      this.#dirty.delete(file);
    }
    const recent = this.#open.findIndex(({ change }) => nowUs - change.atUs < WRITEBACK_US);
    this.#commit(this.#committed + (recent < 0 ? this.#open.length : recent));
  }

  /** @param freeBlocks space can be used again only after the entry that freed it is committed. */
  losePower(choices: LossChoices, freeBlocks: number): Loss {
    let room = freeBlocks;
    const reused = this.#open.findLastIndex(({ freedBlocks }) => {
      room -= freedBlocks;
      return room < 0;
    });
    this.#commit(this.#committed + reused + 1);
    const kept = choices.entries(this.#open.map(({ change }) => change));
    const entries = this.#committed + kept;
    this.#commit(entries);
    const files = new Map(
      [...this.#dirty.keys()].map((it) => [it, it.losePower({ ...choices.forFile(), entries })]),
    );
    const lost = [...this.#open];
    this.#commit(this.#entryCount);
    this.#dirty.clear();
    return { entries: lost, files };
  }

  get #entryCount(): number {
    return this.#committed + this.#open.length;
  }

  #commit(entries: number): void {
    if (entries <= this.#committed) return;
    for (const entry of this.#open.splice(0, entries - this.#committed))
      if ("removed" in entry && entry.removed?.isLastName && entry.removed.file)
        this.#dirty.delete(entry.removed.file);
    this.#committed = entries;
  }

  #next(atUs: number, isEntry: boolean): Change {
    return { number: ++this.#changes, atUs, entries: this.#entryCount + Number(isEntry), isEntry };
  }

  #changeContents(
    file: VersionedFile,
    it: Extract<DiskChange, { kind: "wrote" | "resized" | "zeroed" }>,
    nowUs: number,
  ): void {
    if (it.kind === "resized" && it.size === file.size) return;
    if (!this.#dirty.has(file)) this.#dirty.set(file, nowUs);
    if (it.kind === "wrote") {
      file.write(it.offset, it.bytes, this.#next(nowUs - it.ageUs, false));
      if (it.isDirect) file.submitted = this.#changes;
      return;
    }
    const change = this.#next(nowUs, true);
    const freedBlocks =
      it.kind === "resized" ? file.resize(it.size, change) : file.zero(it, change);
    this.#open.push({ kind: it.kind, file, change, freedBlocks });
  }

  #changeNames(
    it: Exclude<DiskChange, { kind: "wrote" | "resized" | "zeroed" }>,
    nowUs: number,
  ): void {
    if (it.kind === "replaced") {
      this.#replaced = this.#remove(it);
      return;
    }
    const isFile = it.kind === "created" && (it.mode & constants.S_IFMT) === constants.S_IFREG;
    if (isFile && !this.files.has(it.inode)) this.files.set(it.inode, new VersionedFile());
    if (it.path === "") return;
    const change = this.#next(nowUs, true);
    for (const inode of "inodes" in it ? it.inodes : [it.inode]) {
      const file = this.files.get(inode);
      if (file) file.dataEntries = file.allEntries = change.entries;
    }
    const removed = it.kind === "removed" ? this.#remove(it) : this.#replaced;
    this.#replaced = null;
    const freedBlocks = removed?.isLastName ? (removed.file?.blocks.size ?? 0) : 0;
    const common = { change, freedBlocks };
    switch (it.kind) {
      case "created":
        this.#open.push({ ...common, kind: it.kind, path: it.path });
        break;
      case "removed":
        this.#open.push({ ...common, kind: it.kind, removed: removed as Removed });
        break;
      case "renamed":
      case "exchanged":
        this.#open.push({ ...common, kind: it.kind, path: it.path, oldPath: it.oldPath, removed });
        break;
      default:
        assertNever(it);
    }
  }

  #remove(removal: Removal): Removed {
    const file = this.files.get(removal.inode);
    if (removal.isLastName) this.files.delete(removal.inode);
    return { ...removal, file };
  }
}
