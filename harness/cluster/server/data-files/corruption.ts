import { createHash } from "node:crypto";
import {
  closeSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import { errorCodeOf } from "../../../core/errors.ts";
import type { FileCorruption } from "../../../core/faults/fault-types.ts";
import { matchesFile } from "../../../core/faults/io-sites.ts";
import { type Random, random } from "../../../core/random.ts";
import type { CorruptionVerification } from "../../cluster.ts";
import { filesBelow } from "./snapshot.ts";

const BLOCK_BYTES = 4_096;
const EMPTY = Buffer.alloc(BLOCK_BYTES);

/** A file block that is not all zeros. Servers preallocate files, and corrupting unused space tests nothing. */
interface Block {
  readonly file: string;
  readonly offset: number;
  readonly hash: string;
  /** The number of bytes that are not zero. */
  readonly used: number;
}

/** Whether {@link corruptServerFiles} would find any data to corrupt. */
export function canCorruptServerFiles(folder: string, { file, kind }: FileCorruption): boolean {
  return (kind === "bit-flip" || kind === "truncate") && blocksIn(folder, file).length > 0;
}

export function blockHashesIn(folder: string): ReadonlySet<string> {
  return new Set(blocksIn(folder).map(({ hash }) => hash));
}

/**
 * Permanently corrupts the data of a stopped third-party server by flipping one bit or truncating a file. The server
 * may or may not detect this. Verified by reading the file back.
 * @param initial the result of {@link blockHashesIn} before the clients started.
 */
export function corruptServerFiles(
  folder: string,
  { data, file, kind, seed }: FileCorruption,
  initial: ReadonlySet<string> = new Set(),
): CorruptionVerification {
  const rng = random(seed, "foreign-damage");
  const blocks = blocksIn(folder, file);
  const block = (data === "new" && pickNew(blocks, initial, rng)) || rng.pick(blocks);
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

/** Most bytes that a server writes under load are the clients' data. Weighing by bytes passes over small metadata files. */
function pickNew(
  blocks: readonly Block[],
  initial: ReadonlySet<string>,
  rng: Random,
): Block | undefined {
  const written = blocks.filter(({ hash }) => !initial.has(hash));
  if (written.length === 0) return undefined;
  let rest = rng.below(written.reduce((sum, { used }) => sum + used, 0));
  return written.find(({ used }) => {
    rest -= used;
    return rest < 0;
  });
}

function blocksIn(folder: string, pattern = "**"): readonly Block[] {
  const files = unlessGone(() => filesBelow(folder)).filter((file) => matchesFile(pattern, file));
  return files.flatMap((file) => unlessGone(() => blocksOf(folder, file)));
}

function blocksOf(folder: string, file: string): readonly Block[] {
  const fd = openSync(path.join(folder, file), "r");
  try {
    const { size } = fstatSync(fd);
    const blocks: Block[] = [];
    for (let offset = 0; offset < size; offset += BLOCK_BYTES) {
      const bytes = read(fd, offset, BLOCK_BYTES);
      if (bytes.equals(EMPTY.subarray(0, bytes.length))) continue;
      let used = 0;
      for (let at = 0; at < bytes.length; at++) if (bytes[at] !== 0) used++;
      blocks.push({ file, offset, used, hash: createHash("sha1").update(bytes).digest("base64") });
    }
    return blocks;
  } finally {
    closeSync(fd);
  }
}

/** A running server can remove a file while it is being listed. */
function unlessGone<Item>(list: () => readonly Item[]): readonly Item[] {
  try {
    return list();
  } catch (thrown) {
    if (errorCodeOf(thrown) === "ENOENT") return [];
    throw thrown;
  }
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
