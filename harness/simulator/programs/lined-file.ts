import { assertNever } from "../../core/assert.ts";
import type { FileCorruption } from "../../core/faults/fault-types.ts";
import { random } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";

/** Models a real host's record file: one line per record, plus a header line if it was written by an overwrite. */
export interface LinedFile {
  readonly records: Json[];
  /** The number of records that the overwrite wrote, or null if there was no overwrite. */
  readonly overwritten: number | null;
  /** The version that a host falls back to if the overwrite is incomplete. */
  readonly previous: LinedFile | null;
}

export function lineCount({ records, overwritten }: LinedFile): number {
  return records.length + headerLines(overwritten);
}

/** What a host recovers if the file is truncated before this zero-based line. */
export function cutOff(file: LinedFile, line: number): LinedFile {
  const { overwritten, previous, records } = file;
  const left = line - headerLines(overwritten);
  if (left < (overwritten ?? 0)) return previous ?? NOTHING;
  return { ...file, records: records.slice(0, left) };
}

/** Corruption that starts at one line of one file. */
export interface LineCorruption extends FileCorruption {
  readonly kind: Exclude<FileCorruption["kind"], "wipe">;
}

export function isOfLine(corruption: FileCorruption): corruption is LineCorruption {
  return corruption.kind !== "wipe";
}

export interface HitLine {
  readonly file: string;
  /** Zero-based. */
  readonly line: number;
  /** Whether a host can tell that this is corruption and not the result of a crash. See `decodeRecords`. */
  readonly isDetected: boolean;
}

/** Picks a line to corrupt, given each file's line count. Null if this kind of corruption applies to no line. */
export function pickLineToCorrupt(
  lineCounts: ReadonlyMap<string, number>,
  { bound, kind, seed }: LineCorruption,
): HitLine | null {
  if (kind === "truncate" && bound !== "none") return null;
  // A misdirected write needs a second line to overwrite, in any file.
  const total = [...lineCounts.values()].reduce((sum, count) => sum + count, 0);
  if (kind === "misdirected" && total < 2) return null;
  const isLastSpared = kind === "bit-flip" && bound === "found-out";
  const candidates = [...lineCounts]
    .map(([file, count]) => ({ file, count, choice: isLastSpared ? count - 1 : count }))
    .filter(({ choice }) => choice > 0);
  if (candidates.length === 0) return null;
  const rng = random(seed, "damage");
  const { file, count, choice } = rng.pick(candidates);
  const line = rng.below(choice);
  return { file, line, isDetected: isDetected(kind, line < count - 1) };
}

const NOTHING: LinedFile = { records: [], overwritten: null, previous: null };

function headerLines(overwritten: number | null): number {
  return overwritten === null ? 0 : 1;
}

function isDetected(kind: LineCorruption["kind"], isFollowed: boolean): boolean {
  switch (kind) {
    case "bit-flip":
      return isFollowed;
    case "misdirected":
      return true;
    case "truncate":
      return false;
    default:
      return assertNever(kind);
  }
}
