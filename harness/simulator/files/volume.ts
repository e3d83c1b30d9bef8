import { tmpdir } from "node:os";
import { posix as path } from "node:path";
import { random, type Seed } from "../../core/random.ts";
import type { LostWrites, WriteListener } from "../programs/sim-disk.ts";
import { Directory, File, type Inode, keptCount } from "./inodes.ts";
import { realEntries, withRealPaths } from "./real-files.ts";
import { Errno } from "./system-error.ts";

const MAX_SYMLINKS = 40;
const MAX_NAME_BYTES = 255;

export interface VolumeOptions {
  /** Absolute real paths that stay readable even inside the temporary folder, such as the project's folder. */
  readonly visible: readonly string[];
  /** Absolute paths of folders that start empty, such as the node's data folder. */
  readonly folders: readonly string[];
  /** The wall clock, for the modification times of directories. Default: they never change. */
  readonly nowMs?: () => number;
  /** A clock that no fault skews, for the age of lost changes. Default: no time passes. */
  readonly steadyUs?: () => number;
}

/** A name in a directory, and what it refers to. */
export interface Entry {
  readonly parent: Directory;
  readonly name: string;
  readonly inode: Inode | undefined;
  /** The absolute path without symbolic links. */
  readonly path: string;
}

/** An unsynced, atomic change of one or two directory entries. */
interface JournalRecord {
  readonly sequence: number;
  readonly before: readonly Entry[];
  readonly created: Inode | null;
}

/**
 * One node's file system: a private, in-memory layer over the real one, which it never writes to. Its paths are Linux's on
 * every host.
 *
 * Durability follows Linux's journaling file systems. Changes of directory entries become durable in order. Syncing a file
 * makes its contents and its creation durable; a rename or a removal needs a sync of the directory.
 */
export class Volume {
  /** While true, whatever needs more space fails with ENOSPC. */
  isFull = false;
  /** The sequence numbers of the changes that the latest power loss discarded. */
  lostChanges: number[] = [];
  readonly #options: VolumeOptions;
  readonly #visible: string[];
  readonly #writeListeners = new Set<WriteListener>();
  readonly #dirty = new Set<File>();
  readonly #changedPaths = new Set<string>();
  /** When each change was made, by its sequence number. */
  readonly #changedAtUs: number[] = [0];
  #root = new Directory(0o755);
  #journal: JournalRecord[] = [];
  #createdCount = 0;

  constructor(options: VolumeOptions) {
    this.#options = options;
    this.#visible = [...withRealPaths(options.visible)];
    this.wipe();
  }

  get unsyncedCount(): number {
    return [...this.#dirty].reduce((sum, file) => sum + file.unsyncedCount, this.#journal.length);
  }

  /** The sequence number of the latest change. */
  get changeCount(): number {
    return this.#changedAtUs.length - 1;
  }

  /** Calls `listener` after every write to a file. Returns a function that unsubscribes it. */
  onWritten(listener: WriteListener): () => void {
    this.#writeListeners.add(listener);
    return () => this.#writeListeners.delete(listener);
  }

  /** Keeps a random prefix of the unsynced changes of each file, and of the unsynced changes of directory entries. */
  losePower(seed: Seed): LostWrites & { readonly oldestLostMs: number } {
    const rng = random(seed, "lost-writes");
    let kept = keptCount(this.#journal.length, rng);
    this.lostChanges = this.#journal.slice(kept).map(({ sequence }) => sequence);
    let [lost, torn] = [this.#journal.length - kept, 0];
    let oldest = this.#journal[kept]?.sequence ?? Infinity;
    for (const { before } of this.#journal.slice(kept).reverse())
      for (const entry of before) setEntry(entry, entry.inode);
    for (const file of this.#dirty) {
      const loss = file.losePower(rng);
      this.lostChanges = this.lostChanges.concat(loss.sequences);
      lost += loss.lost;
      kept += loss.kept;
      torn += Number(loss.isTorn);
      oldest = Math.min(oldest, loss.sequences[0] ?? Infinity);
    }
    this.#journal = [];
    this.#dirty.clear();
    const nowUs = this.#options.steadyUs?.() ?? 0;
    return {
      lost,
      kept,
      torn,
      oldestLostMs: (nowUs - (this.#changedAtUs[oldest] ?? nowUs)) / 1_000,
    };
  }

  /** Discards everything that the node wrote, as if the disk were replaced. Returns the paths that it had created. */
  wipe(): { readonly files: readonly string[] } {
    const files = [...this.#changedPaths];
    this.#changedPaths.clear();
    this.#dirty.clear();
    this.#journal = [];
    this.#root = Object.assign(new Directory(0o755), { unread: "/", links: 1 });
    // A configuration can pass the host's temporary folder to a node.
    for (const folder of ["/tmp", tmpdir()].filter(path.isAbsolute)) this.#provide(folder, false);
    for (const folder of this.#options.folders) this.#provide(folder, true);
    this.install("/dev/null", "");
    return { files };
  }

  /** Adds to {@link VolumeOptions.visible}. Call this before anything is written, because it starts the disk again. */
  reveal(absolute: string): void {
    this.#visible.push(...withRealPaths([absolute]));
    this.wipe();
  }

  hasCreated(absolute: string): boolean {
    const isInside = (folder: string): boolean => `${absolute}/`.startsWith(`${folder}/`);
    return [...this.#options.folders, ...this.#changedPaths].some(isInside);
  }

  /** Creates a durable file and its folders. */
  install(absolute: string, content: string): void {
    this.#provide(path.dirname(absolute), false);
    const file = Object.assign(new File(0o644), { unread: () => Buffer.from(content) });
    setEntry(this.find(absolute, true), file);
  }

  /**
   * Looks up an absolute, normalized path. Only its last name may be missing.
   * @param follow Whether to follow a symbolic link in the last name.
   */
  find(absolute: string, follow: boolean, depth = 0): Entry {
    if (depth > MAX_SYMLINKS) throw new Errno("ELOOP");
    const names = absolute.split("/").filter((name) => name !== "");
    let entry: Entry = { parent: this.#root, name: "", inode: this.#root, path: "/" };
    for (const [index, name] of names.entries()) {
      const { inode: parent, path: at } = entry;
      if (parent === undefined) throw new Errno("ENOENT");
      if (parent.kind !== "directory") throw new Errno("ENOTDIR");
      const inode = this.entriesOf(parent).get(name);
      if (!inode && Buffer.byteLength(name) > MAX_NAME_BYTES) throw new Errno("ENAMETOOLONG");
      entry = { parent, name, inode, path: at === "/" ? `/${name}` : `${at}/${name}` };
      if (inode?.kind === "symlink" && (follow || index < names.length - 1))
        entry = this.find(path.resolve(at, inode.target), true, depth + 1);
    }
    return entry;
  }

  entriesOf(directory: Directory): ReadonlyMap<string, Inode> {
    if (directory.unread !== null) {
      for (const [name, inode] of realEntries(directory.unread, this.#visible))
        setEntry({ parent: directory, name }, inode);
      directory.unread = null;
    }
    return directory.entries;
  }

  /** Numbers inodes on first use, so that the numbers do not depend on which real files exist. */
  numberOf(inode: Inode): number {
    inode.ino ||= ++this.#createdCount;
    return inode.ino;
  }

  /** Adds an entry for a new inode, or a hard link to an existing one. */
  link(entry: Entry, inode: Inode): void {
    if (entry.inode !== undefined) throw new Errno("EEXIST");
    if (this.isFull && inode.kind === "directory") throw new Errno("ENOSPC");
    this.#record([entry], inode.links === 0 ? inode : null);
    this.#changedPaths.add(entry.path);
    setEntry(entry, inode);
  }

  unlink(entry: Entry): void {
    this.#record([entry], null);
    this.#changedPaths.delete(entry.path);
    setEntry(entry, undefined);
  }

  rename(from: Entry, to: Entry): void {
    this.#record([from, to], null);
    this.#changedPaths.delete(from.path);
    this.#changedPaths.add(to.path);
    setEntry(to, from.inode);
    setEntry(from, undefined);
  }

  write(file: File, position: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (this.isFull && position + bytes.length > file.size) throw new Errno("ENOSPC");
    file.write(position, bytes, this.#nextSequence());
    this.#wrote(file, false);
  }

  truncate(file: File, size: number): void {
    if (size === file.size) return;
    file.truncate(size, this.#nextSequence());
    this.#wrote(file, true);
  }

  /** Starts a sync and returns the function that completes it. Changes made in between stay unsynced. */
  startSync(inode: Inode): () => void {
    const sequence = this.changeCount;
    return () => {
      const last = this.#journal.findLastIndex(
        (record) =>
          record.sequence <= sequence &&
          (record.created === inode || record.before.some(({ parent }) => parent === inode)),
      );
      this.#journal.splice(0, last + 1);
      if (inode.kind !== "file") return;
      inode.sync(sequence);
      if (inode.unsyncedCount === 0) this.#dirty.delete(inode);
    };
  }

  #nextSequence(): number {
    return this.#changedAtUs.push(this.#options.steadyUs?.() ?? 0) - 1;
  }

  #record(before: readonly Entry[], created: Inode | null): void {
    for (const { parent } of before) parent.mtimeMs = this.#options.nowMs?.() ?? parent.mtimeMs;
    this.#journal.push({ sequence: this.#nextSequence(), before, created });
  }

  #wrote(file: File, replaces: boolean): void {
    this.#dirty.add(file);
    for (const listener of this.#writeListeners) listener({ replaces });
  }

  /** Creates a durable folder and its parents. */
  #provide(folder: string, isEmpty: boolean): void {
    if (folder === "/") return;
    this.#provide(path.dirname(folder), false);
    const entry = this.find(folder, true);
    if (isEmpty || entry.inode === undefined) setEntry(entry, new Directory(0o755));
  }
}

function setEntry(
  { parent, name }: Pick<Entry, "parent" | "name">,
  inode: Inode | undefined,
): void {
  const previous = parent.entries.get(name);
  if (previous) previous.links--;
  if (inode === undefined) parent.entries.delete(name);
  else {
    inode.links++;
    parent.entries.set(name, inode);
  }
}
