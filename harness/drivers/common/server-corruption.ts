import {
  closeSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import type { CorruptionVerification } from "../../cluster/cluster.ts";
import type { FileCorruption } from "../../core/faults/fault-types.ts";
import { type Random, random } from "../../core/random.ts";

const BLOCK_BYTES = 4_096;
const EMPTY = Buffer.alloc(BLOCK_BYTES);

/** A file block that is not all zeros. Servers preallocate files, and corrupting unused space tests nothing. */
interface Block {
  readonly file: string;
  readonly offset: number;
}

/** Whether {@link corruptServerFiles} would find any data to corrupt. */
export function canCorruptServerFiles(folder: string, { kind }: FileCorruption): boolean {
  return (kind === "bit-flip" || kind === "truncate") && blocksIn(folder).length > 0;
}

/**
 * Permanently corrupts the data of a stopped third-party server by flipping one bit or truncating a file. The server
 * may or may not detect this. Verified by reading the file back.
 */
export function corruptServerFiles(
  folder: string,
  { kind, seed }: FileCorruption,
): CorruptionVerification {
  const rng = random(seed, "foreign-damage");
  const block = rng.pick(blocksIn(folder));
  const fd = openSync(path.join(folder, block.file), "r+");
  try {
    const { before, offset } = pickByte(fd, block, rng);
    const after = before ^ (1 << rng.below(8));
    if (kind === "truncate") ftruncateSync(fd, offset);
    else writeSync(fd, Buffer.of(after), 0, 1, offset);
    fsyncSync(fd);
    const { size } = fstatSync(fd);
    const holds = kind === "truncate" ? size === offset : read(fd, offset, 1)[0] === after;
    const evidence = kind === "truncate" ? { size } : { before, after };
    return { holds, isDetected: false, evidence: { kind, file: block.file, offset, ...evidence } };
  } finally {
    closeSync(fd);
  }
}

function blocksIn(folder: string): readonly Block[] {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  const files = entries
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(folder, path.join(entry.parentPath, entry.name)));
  return files.sort().flatMap((file) => {
    const fd = openSync(path.join(folder, file), "r");
    try {
      const { size } = fstatSync(fd);
      const blocks: Block[] = [];
      for (let offset = 0; offset < size; offset += BLOCK_BYTES) {
        const bytes = read(fd, offset, BLOCK_BYTES);
        if (!bytes.equals(EMPTY.subarray(0, bytes.length))) blocks.push({ file, offset });
      }
      return blocks;
    } finally {
      closeSync(fd);
    }
  });
}

/** Picks a nonzero byte. */
function pickByte(fd: number, { offset }: Block, rng: Random) {
  const bytes = read(fd, offset, BLOCK_BYTES);
  const written = [...bytes.keys()].filter((at) => bytes[at] !== 0);
  const at = rng.pick(written);
  return { before: bytes.readUInt8(at), offset: offset + at };
}

function read(fd: number, offset: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
}
