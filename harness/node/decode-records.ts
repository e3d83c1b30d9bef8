import type { Json } from "../core/values/json.ts";
import { recordOf, type ScannedLine, scanLines } from "./record-line.ts";

export interface DecodedFile {
  readonly records: readonly Json[];
  /** The offset of the last complete overwrite, or 0 if there is none. Earlier bytes are obsolete. */
  readonly liveFrom: number;
  /** The length of the valid prefix: the end of the last valid line that is used. */
  readonly goodBytes: number;
  /** Describes a torn tail after `goodBytes`, as a crash can leave. Null if there is none. */
  readonly tail: string | null;
  /** Corruption that a crash cannot explain. If this is set, do not use the other fields. */
  readonly corruption: LineCorruption | null;
}

export interface LineCorruption {
  /** One-based. */
  readonly line: number;
  readonly atByte: number;
  readonly problem: string;
}

/**
 * Decodes a file's records, distinguishing torn writes from corruption. A crash leaves a prefix of what was written, so
 * a bad line with no good line after it, or an incomplete overwrite, means only that unacknowledged writes were lost. A
 * bad line before a good one, or an intact line in the wrong place, means that the disk lost data. Truncating the file
 * there would discard writes that the node has acknowledged.
 *
 * A corrupted last line looks like a torn write, and no checksum helps: crashes and corruption cannot always be
 * distinguished (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018; the proof is in
 * the extended version, ACM Transactions on Storage 14, 3).
 *
 * Corruption in data that an overwrite has made obsolete is ignored.
 */
export function decodeRecords(file: string, bytes: Buffer): DecodedFile {
  const decoder = new Decoder();
  for (const line of scanLines(file, bytes)) decoder.take(line);
  return decoder.result();
}

interface Overwrite {
  readonly start: number;
  readonly records: Json[];
  missing: number;
}

interface Flaw extends LineCorruption {
  /** True if a crash cannot explain the flaw. */
  isCorruption: boolean;
}

class Decoder {
  #records: Json[] = [];
  #liveFrom = 0;
  #goodBytes = 0;
  #lines = 0;
  /** The overwrite that is being read and is still incomplete. */
  #overwrite: Overwrite | null = null;
  /** The first flaw since the last complete overwrite. */
  #flaw: Flaw | null = null;

  take(line: ScannedLine): void {
    this.#lines++;
    if (line.kind === "bad" || line.kind === "misplaced") {
      this.#overwrite = null;
      this.#flaw ??= this.#flawIn(line);
      if (line.kind === "misplaced") this.#flaw.isCorruption = true;
      return;
    }
    if (this.#flaw) this.#flaw.isCorruption = true;
    if (line.kind === "overwrite")
      this.#overwrite = { start: line.start, records: [], missing: line.count };
    else this.#takeRecord(recordOf(line.text), line.end);
    if (this.#overwrite?.missing === 0) this.#complete(this.#overwrite, line.end);
  }

  result(): DecodedFile {
    const good = {
      records: this.#records,
      liveFrom: this.#liveFrom,
      goodBytes: this.#goodBytes,
    };
    const flaw = this.#flaw;
    if (!flaw)
      return {
        ...good,
        tail: this.#overwrite ? "the last overwrite is torn" : null,
        corruption: null,
      };
    const { isCorruption, ...corruption } = flaw;
    return isCorruption
      ? { ...good, tail: null, corruption }
      : { ...good, tail: flaw.problem, corruption: null };
  }

  #takeRecord(record: Json, end: number): void {
    if (this.#overwrite) {
      this.#overwrite.records.push(record);
      this.#overwrite.missing--;
    } else if (!this.#flaw) {
      this.#records.push(record);
      this.#goodBytes = end;
    }
  }

  #complete({ start, records }: Overwrite, end: number): void {
    this.#records = records;
    this.#liveFrom = start;
    this.#goodBytes = end;
    this.#overwrite = null;
    this.#flaw = null;
  }

  #flawIn(line: ScannedLine & { readonly kind: "bad" | "misplaced" }): Flaw {
    const problem =
      line.kind === "bad"
        ? line.problem
        : `the line belongs to byte ${line.home.at} of '${line.home.file}'`;
    return { line: this.#lines, atByte: line.start, problem, isCorruption: false };
  }
}
