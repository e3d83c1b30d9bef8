import { assertNever } from "../../core/assert.ts";
import type { FileCorruption } from "../../core/faults/fault-types.ts";
import { type Random, random } from "../../core/random.ts";
import type { JsonObject } from "../../core/values/json.ts";
import { decodeRecords } from "../../node/decode-records.ts";
import { type ScannedLine, scanLines } from "../../node/record-line.ts";

export interface RecordFile {
  readonly file: string;
  readonly bytes: Buffer;
}

/** The new contents of the files that a corruption affects. */
export interface CorruptionPlan {
  readonly corrupted: readonly RecordFile[];
  readonly evidence: JsonObject;
}

/** Picks the file and offset from the seed. Returns null if this kind of corruption applies to no file. */
export function planCorruption(
  files: readonly RecordFile[],
  { bound, kind, seed }: FileCorruption,
): CorruptionPlan | null {
  const rng = random(seed, "file-damage");
  switch (kind) {
    case "bit-flip":
      return draftFlip(bound === "none" ? anywhere(files, rng) : beforeGoodLine(files, rng), rng);
    case "misdirected":
      return draftMisdirected(files, rng);
    case "truncate":
      return bound === "none" ? draftTruncation(anywhere(files, rng)) : null;
    case "wipe":
      return bound === "none" ? draftWipe(files) : null;
    default:
      return assertNever(kind);
  }
}

interface Spot extends RecordFile {
  readonly offset: number;
}

function anywhere(files: readonly RecordFile[], rng: Random): Spot | null {
  const candidates = files.filter(({ bytes }) => bytes.length > 0);
  if (candidates.length === 0) return null;
  const chosen = rng.pick(candidates);
  return { ...chosen, offset: rng.below(chosen.bytes.length) };
}

/** Picks a byte in a line that a valid line follows. Skips the newline, whose loss would break that line too. */
function beforeGoodLine(files: readonly RecordFile[], rng: Random): Spot | null {
  const candidates = files
    .map((each) => ({ ...each, lines: liveLines(each).slice(0, -1) }))
    .filter(({ lines }) => lines.length > 0);
  if (candidates.length === 0) return null;
  const { lines, ...chosen } = rng.pick(candidates);
  const { start, end } = rng.pick(lines);
  return { ...chosen, offset: rng.between(start, end - 2) };
}

function draftFlip(spot: Spot | null, rng: Random): CorruptionPlan | null {
  if (!spot) return null;
  const { file, offset, bytes } = spot;
  const before = bytes.readUInt8(offset);
  const after = before ^ (1 << rng.below(8));
  const corrupted = [{ file, bytes: overlaid(bytes, offset, Buffer.of(after)) }];
  return { corrupted, evidence: { file, offset, before, after } };
}

function draftTruncation(spot: Spot | null): CorruptionPlan | null {
  if (!spot) return null;
  const { file, offset, bytes } = spot;
  const corrupted = [{ file, bytes: bytes.subarray(0, offset) }];
  return { corrupted, evidence: { file, before: bytes.length, after: offset } };
}

function draftWipe(files: readonly RecordFile[]): CorruptionPlan | null {
  const held = files.filter(({ bytes }) => bytes.length > 0);
  if (held.length === 0) return null;
  const corrupted = held.map(({ file }) => ({ file, bytes: Buffer.alloc(0) }));
  return { corrupted, evidence: { files: held.map(({ file }) => file) } };
}

/**
 * Moves one line on top of another and leaves its own position unwritten. The host can detect this even in the last two
 * lines of a file, because each line records where it belongs.
 */
function draftMisdirected(files: readonly RecordFile[], rng: Random): CorruptionPlan | null {
  const lines = files.flatMap((each) => liveLines(each).map((line) => ({ ...each, ...line })));
  if (lines.length < 2) return null;
  const stray = rng.pick(lines);
  const hit = rng.pick(lines.filter((line) => line !== stray));
  const { file, bytes, start, end } = stray;
  const without =
    end === bytes.length
      ? bytes.subarray(0, start)
      : overlaid(bytes, start, Buffer.alloc(end - start));
  const target = hit.file === file ? without : hit.bytes;
  const landed = overlaid(target, hit.start, bytes.subarray(start, end));
  return {
    corrupted: [
      ...(hit.file === file ? [] : [{ file, bytes: without }]),
      { file: hit.file, bytes: landed },
    ],
    evidence: { file, offset: start, landedIn: hit.file, landedAt: hit.start },
  };
}

/** The lines that a host loads on startup. Empty if the file is already corrupt enough to prevent startup. */
function liveLines({ file, bytes }: RecordFile): readonly ScannedLine[] {
  const { corruption, goodBytes, liveFrom } = decodeRecords(file, bytes);
  if (corruption) return [];
  const lines = [...scanLines(file, bytes)];
  return lines.filter(({ start, end }) => start >= liveFrom && end <= goodBytes);
}

function overlaid(bytes: Buffer, at: number, piece: Buffer): Buffer {
  const length = Math.max(bytes.length, at + piece.length);
  const copy = Buffer.alloc(length);
  bytes.copy(copy);
  piece.copy(copy, at);
  return copy;
}
