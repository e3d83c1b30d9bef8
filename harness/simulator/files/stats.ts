import fs from "node:fs";
import type { Inode } from "./inodes.ts";

const { S_IFDIR, S_IFLNK, S_IFMT, S_IFREG } = fs.constants;
const BLOCK_BYTES = 4096;
const SECTOR_BYTES = 512;
const NS_PER_MS = 1_000_000n;
const TYPE_BITS = { file: S_IFREG, directory: S_IFDIR, symlink: S_IFLNK } as const;

/** The methods that `Stats` and `Dirent` share. */
function typeTests(bitsOf: (self: never) => number): PropertyDescriptorMap {
  const is = (bits: number | null): PropertyDescriptor => ({
    writable: true,
    configurable: true,
    value(this: never) {
      return bitsOf(this) === bits;
    },
  });
  return {
    isFile: is(S_IFREG),
    isDirectory: is(S_IFDIR),
    isSymbolicLink: is(S_IFLNK),
    isBlockDevice: is(null),
    isCharacterDevice: is(null),
    isFIFO: is(null),
    isSocket: is(null),
  };
}

const STATS: object = Object.create(
  fs.Stats.prototype,
  typeTests(({ mode }: { mode: number | bigint }) => Number(mode) & S_IFMT),
);

export function statsOf(inode: Inode, ino: number, isBigInt: boolean): fs.Stats {
  const size = sizeOf(inode);
  const { atimeMs, mtimeMs, birthtimeMs } = inode;
  const times = { atime: atimeMs, mtime: mtimeMs, ctime: mtimeMs, birthtime: birthtimeMs };
  const numbers = {
    dev: 1,
    mode: TYPE_BITS[inode.kind] | inode.mode,
    nlink: inode.links,
    uid: 0,
    gid: 0,
    rdev: 0,
    blksize: BLOCK_BYTES,
    ino,
    size,
    blocks: Math.ceil(size / SECTOR_BYTES),
  };
  const convert = (value: number): number | bigint =>
    isBigInt ? BigInt(Math.floor(value)) : value;
  const fields: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(numbers)) fields[name] = convert(value);
  for (const [name, ms] of Object.entries(times)) {
    fields[name] = new Date(ms);
    fields[`${name}Ms`] = convert(ms);
    if (isBigInt) fields[`${name}Ns`] = BigInt(Math.floor(ms)) * NS_PER_MS;
  }
  return Object.create(STATS, Object.getOwnPropertyDescriptors(fields));
}

export function direntOf(inode: Inode, name: string | Buffer, parentPath: string): fs.Dirent {
  return Object.create(fs.Dirent.prototype, {
    ...typeTests(() => TYPE_BITS[inode.kind]),
    ...Object.getOwnPropertyDescriptors({ name, parentPath, path: parentPath }),
  });
}

function sizeOf(inode: Inode): number {
  if (inode.kind === "directory") return BLOCK_BYTES;
  return inode.kind === "file" ? inode.size : Buffer.byteLength(inode.target);
}
