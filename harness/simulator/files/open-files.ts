import { constants } from "node:fs";
import { posix as path } from "node:path";
import { SDK_FILE } from "../../cluster/common/sdk-output.ts";
import type { FileHost } from "./file-host.ts";
import { File, type Inode } from "./inodes.ts";
import { Errno } from "./system-error.ts";
import type { Entry, Volume } from "./volume.ts";

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDWR, O_TRUNC, O_WRONLY } =
  constants;
export const UMASK = 0o022;
const FIRST_FD = 20;

/** Where a device's output goes. A device has no input. */
type Device = 1 | 2 | "sdk" | null;
const DEVICES = new Map<string, Device>([
  ["/dev/null", null],
  ["/dev/stdout", 1],
  ["/dev/stderr", 2],
  // As a device, the file for assertions is safe from disk faults.
  [`/dev/${SDK_FILE}`, "sdk"],
]);

interface OpenFile {
  readonly name: string;
  readonly inode: Inode;
  readonly flags: number;
  readonly device?: Device;
  position: number;
}

/** The file descriptors of one process, and the system calls on them. Failures are thrown as {@link Errno}. */
export class OpenFiles {
  readonly volume: Volume;
  readonly host: FileHost;
  readonly #open = new Map<number, OpenFile>();

  constructor(volume: Volume, host: FileHost) {
    this.volume = volume;
    this.host = host;
    for (const [fd, device] of ([null, 1, 2] as const).entries())
      this.#open.set(fd, openDevice(device));
  }

  /** Looks up a path as the program wrote it. */
  find(name: string, follow: boolean): Entry {
    if (name === "") throw new Errno("ENOENT");
    // Each folder before a `..` must exist, and may be a symbolic link.
    const [, before, after] = name.includes("/..")
      ? (/^(.+?)\/\.\.(\/.*|)$/s.exec(name) ?? [])
      : [];
    if (before !== undefined)
      return this.find(path.dirname(this.existing(`${before}/`, true).path) + after, follow);
    const entry = this.volume.find(path.resolve(this.host.cwd(), name), follow);
    if (name.endsWith("/") && entry.inode?.kind === "file") throw new Errno("ENOTDIR");
    return entry;
  }

  existing(name: string, follow: boolean): Entry & { readonly inode: Inode } {
    const { inode, ...entry } = this.find(name, follow);
    if (inode === undefined) throw new Errno("ENOENT");
    return { ...entry, inode };
  }

  open(name: string, flags: number, mode: number): number {
    const device = DEVICES.get(name);
    if (device === undefined && /^\/dev\/u?random$/.test(name))
      this.host.refuse(`the device ${name}`);
    const file =
      device === undefined
        ? { name, inode: this.#openInode(name, flags, mode), flags, position: 0 }
        : openDevice(device);
    let fd = FIRST_FD;
    while (this.#open.has(fd)) fd++;
    this.#open.set(fd, file);
    return fd;
  }

  close(fd: number): void {
    if (!this.#open.delete(fd)) throw new Errno("EBADF");
  }

  inodeOf(fd: number): Inode {
    return this.#get(fd).inode;
  }

  /** Whether the file was opened so that each write also syncs. */
  syncsWrites(fd: number): boolean {
    return ((this.#open.get(fd)?.flags ?? 0) & O_DSYNC) !== 0;
  }

  /** A null position reads from the current position and advances it. */
  read(fd: number, length: number, position: number | null): Buffer {
    const open = this.#get(fd);
    if (open.flags & O_WRONLY) throw new Errno("EBADF");
    if (open.inode.kind !== "file") throw new Errno("EISDIR");
    const bytes = open.inode.read(position ?? open.position, length);
    this.host.onCall?.("read", open.name, bytes);
    if (position === null) open.position += bytes.length;
    return bytes;
  }

  write(fd: number, bytes: Buffer, position: number | null): void {
    const open = this.#get(fd);
    const { inode, flags, device } = open;
    if (device === "sdk") this.host.onSdkOutput?.(bytes.toString());
    else if (device) this.host.print(device, bytes.toString());
    if (device !== undefined) return;
    if (!isWritable(flags) || inode.kind !== "file") throw new Errno("EBADF");
    const start = flags & O_APPEND ? inode.size : (position ?? open.position);
    this.host.change("write", open.name, () => this.volume.write(inode, start, bytes), bytes);
    this.host.onWritten?.(bytes);
    inode.mtimeMs = this.host.nowMs();
    if (position === null) open.position = start + bytes.length;
  }

  truncate(fd: number, size: number): void {
    const { inode, flags, device } = this.#get(fd);
    if (!isWritable(flags) || inode.kind !== "file" || device !== undefined)
      throw new Errno("EINVAL");
    this.volume.truncate(inode, size);
    this.host.onCall?.("truncate", this.#get(fd).name);
    inode.mtimeMs = this.host.nowMs();
  }

  /** Returns a function that completes the sync. */
  startSync(fd: number): () => void {
    const { inode, name } = this.#get(fd);
    const complete = this.volume.startSync(inode);
    this.host.onCall?.("start of fsync", name);
    return () => this.host.change("fsync", name, complete);
  }

  #openInode(name: string, flags: number, mode: number): Inode {
    const open = (): Inode => this.#inodeToOpen(name, flags, mode);
    if (flags & O_TRUNC) return this.host.change("truncate", name, open);
    const inode = open();
    this.host.onCall?.("open", name);
    return inode;
  }

  #inodeToOpen(name: string, flags: number, mode: number): Inode {
    const isExclusive = (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0;
    const entry = this.find(name, !isExclusive && !(flags & O_NOFOLLOW));
    const { inode } = entry;
    if (inode === undefined || isExclusive) {
      if (!(flags & O_CREAT)) throw new Errno("ENOENT");
      if (name.endsWith("/")) throw new Errno("EISDIR");
      const file = new File(mode & ~UMASK, this.host.nowMs());
      this.volume.link(entry, file);
      return file;
    }
    if (inode.kind === "symlink") throw new Errno("ELOOP");
    if (inode.kind === "directory" && isWritable(flags)) throw new Errno("EISDIR");
    if (inode.kind !== "directory" && flags & O_DIRECTORY) throw new Errno("ENOTDIR");
    if (inode.kind === "file" && flags & O_TRUNC) {
      this.volume.truncate(inode, 0);
      inode.mtimeMs = this.host.nowMs();
    }
    return inode;
  }

  #get(fd: number): OpenFile {
    const open = this.#open.get(fd);
    if (open === undefined) throw new Errno("EBADF");
    return open;
  }
}

function openDevice(device: Device): OpenFile {
  return { name: "", inode: new File(0o666), flags: O_RDWR, device, position: 0 };
}

function isWritable(flags: number): boolean {
  return (flags & (O_WRONLY | O_RDWR)) !== 0;
}
