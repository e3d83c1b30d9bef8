import { crc32 } from "node:zlib";
import type { Json } from "../core/values/json.ts";

const CHECKSUM_CHARS = 8;
const LINE = /^\{"file":"([\w-]+)","at":(\d+),"crc":"([0-9a-f]{8})","(record|overwrite)":(.*)\}$/s;
const NEWLINE = 0x0a;
const ZERO_BYTE = 0x00;

/** The location of a line. */
export interface Place {
  readonly file: string;
  /** The byte offset at which the line starts. */
  readonly at: number;
}

/**
 * Encodes a record as a JSON line that includes its location: `{"file":"log","at":74,"crc":"1a2b3c4d","record":...}`.
 * The checksum covers `log 74 record` and the record's text, so a misdirected write of an intact line is detected.
 */
export function encodeRecord(place: Place, record: string): string {
  return encodeLine(place, "record", record);
}

/**
 * Encodes new content for a whole file, to be appended at the given location: a header such as `{...,"overwrite":2}`,
 * followed by that many records. The overwrite takes effect only when its last record is present.
 */
export function encodeOverwrite({ file, at }: Place, records: readonly string[]): string {
  const lines = [encodeLine({ file, at }, "overwrite", String(records.length))];
  let end = at + Buffer.byteLength(lines[0] as string);
  for (const record of records) {
    const line = encodeRecord({ file, at: end }, record);
    lines.push(line);
    end += Buffer.byteLength(line);
  }
  return lines.join("");
}

/** A range of a file: a line including its newline, or a run of unwritten (zero) bytes. */
export type ScannedLine = { readonly start: number; readonly end: number } & (
  | { readonly kind: "record"; readonly text: string }
  | { readonly kind: "overwrite"; readonly count: number }
  /** An intact line that belongs at another location. */
  | { readonly kind: "misplaced"; readonly home: Place }
  | { readonly kind: "bad"; readonly problem: string }
);

/** Scans a whole file. The ranges cover every byte. */
export function* scanLines(file: string, bytes: Buffer): Generator<ScannedLine> {
  let start = 0;
  while (start < bytes.length) {
    const line = lineAt(file, bytes, start);
    yield line;
    start = line.end;
  }
}

/** Re-encodes the lines from offset `from` for a file that starts with them. @throws Error if one is corrupted. */
export function rebase(file: string, bytes: Buffer, from: number): string {
  let text = "";
  let at = 0;
  for (const line of scanLines(file, bytes)) {
    if (line.start < from) continue;
    if (line.kind === "misplaced" || line.kind === "bad")
      throw new Error(`'${file}' is corrupted at byte ${line.start}`);
    const moved =
      line.kind === "record"
        ? encodeRecord({ file, at }, line.text)
        : encodeLine({ file, at }, "overwrite", String(line.count));
    text += moved;
    at += Buffer.byteLength(moved);
  }
  return text;
}

/** Parses the text of a record line. */
export function recordOf(text: string): Json {
  return JSON.parse(text) as Json;
}

function encodeLine({ file, at }: Place, kind: string, text: string): string {
  return `{"file":"${file}","at":${at},"crc":"${checksum({ file, at }, kind, text)}","${kind}":${text}}\n`;
}

function lineAt(file: string, bytes: Buffer, start: number): ScannedLine {
  if (bytes[start] === ZERO_BYTE) {
    let end = start;
    while (bytes[end] === ZERO_BYTE) end++;
    return { start, end, kind: "bad", problem: "nothing was written here" };
  }
  const newline = bytes.indexOf(NEWLINE, start);
  if (newline < 0) return { start, end: bytes.length, kind: "bad", problem: "the line is torn" };
  const end = newline + 1;
  const [, home, at, crc, kind, raw] = LINE.exec(bytes.toString("latin1", start, newline)) ?? [];
  const text = Buffer.from(raw ?? "", "latin1");
  if (!home || !kind || checksum({ file: home, at: Number(at) }, kind, text) !== crc)
    return { start, end, kind: "bad", problem: "the line does not match its checksum" };
  if (home !== file || Number(at) !== start)
    return { start, end, kind: "misplaced", home: { file: home, at: Number(at) } };
  if (kind === "record") return { start, end, kind, text: text.toString("utf8") };
  return { start, end, kind: "overwrite", count: Number(text) };
}

function checksum({ file, at }: Place, kind: string, text: string | Buffer): string {
  const place = crc32(`${file} ${at} ${kind} `);
  return crc32(text, place).toString(16).padStart(CHECKSUM_CHARS, "0");
}
