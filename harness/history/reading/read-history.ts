import { FaultlineError, messageOf, UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import type { SkippedItem } from "../../core/history/skipped.ts";
import { unknownName } from "../../core/unknown-name.ts";
import { csv } from "../formats/csv.ts";
import { FORMATS } from "../formats/index.ts";
import { decodeText } from "./decode.ts";
import { fileBytes } from "./file-bytes.ts";
import type { EntrySink, Format, Names, TextReader } from "./format.ts";
import { type BuildOptions, HistoryBuilder } from "./history-builder.ts";
import { RenamingSink } from "./operation-names.ts";
import { StreamingPass, type StreamVisitor } from "./streaming-pass.ts";

export interface ReadOptions extends BuildOptions {
  /** Default: detected from the start of the file. */
  readonly format?: string | undefined;
  /** The file name for messages. Default: its path. */
  readonly name?: string | undefined;
}

/** The number of characters used for format detection. */
const SAMPLE_LENGTH = 64 * 1024;

/**
 * Reads a history file in any supported format.
 * @throws UsageError that names the file, the line, the value and the fix.
 */
export async function readHistory(path: string, options: ReadOptions = {}): Promise<History> {
  try {
    return await readHistoryFrom(fileBytes(path), options.name ?? path, options);
  } catch (cause) {
    if (cause instanceof FaultlineError) throw cause;
    throw new UsageError(`Cannot read the history ${path}: ${messageOf(cause)}`, {
      cause,
      hint: "Give a history file, or the folder of a run.",
    });
  }
}

/** Like `readHistory`, for a stream of bytes. */
export async function readHistoryFrom(
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  options: ReadOptions = {},
): Promise<History> {
  const builder = new HistoryBuilder(name, options);
  await readEntries(bytes, builder, options);
  return builder.build();
}

/**
 * Streams the lines of a history to a visitor without storing them.
 * @returns the skipped items, or null if the lines cannot be interpreted without the complete history. The visitor's
 * result is then invalid.
 */
export async function passThrough(
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  options: ReadOptions,
  visitor: StreamVisitor,
): Promise<readonly SkippedItem[] | null> {
  const pass = new StreamingPass(name, options, visitor);
  await readEntries(bytes, pass, options, () => pass.isEnough);
  pass.end();
  return pass.isStraight ? pass.skipped.all : null;
}

async function readEntries(
  bytes: AsyncIterable<Uint8Array>,
  sink: EntrySink,
  options: ReadOptions,
  isEnough = () => false,
): Promise<void> {
  let reader: TextReader | null = null;
  let beginning = "";
  for await (const piece of decodeText(bytes, sink.file)) {
    if (reader !== null) reader.take(piece);
    else {
      beginning += piece;
      if (options.format === undefined && beginning.length < SAMPLE_LENGTH) continue;
      reader = readerOf(beginning, sink, options);
      reader.take(beginning);
    }
    if (isEnough()) return reader.stop?.();
  }
  if (reader === null) {
    reader = readerOf(beginning, sink, options);
    reader.take(beginning);
  }
  reader.end();
}

/** Like `readHistory`, for a string. */
export function historyIn(text: string, name: string, options: ReadOptions = {}): History {
  const builder = new HistoryBuilder(name, options);
  const reader = readerOf(text.slice(0, SAMPLE_LENGTH), builder, options);
  reader.take(text);
  reader.end();
  return builder.build();
}

/** @throws UsageError for a `--field` or `--op` that the file has no use for. */
function readerOf(beginning: string, sink: EntrySink, options: ReadOptions): TextReader {
  const { fields = {}, ops = {} } = options;
  const format = formatOf(beginning, sink.file, options.format, options);
  const [mapping] = Object.entries(fields);
  if (mapping !== undefined && format.hasFields !== true)
    throw new UsageError(
      `--field ${mapping.join("=")}: ${sink.file} is in the format ${format.name}, which has no named fields`,
      {
        hint: "Remove --field, or name the right format with --format.",
      },
    );
  if (Object.keys(ops).length === 0) return format.read(sink, options);
  const renaming = new RenamingSink(sink, ops);
  const reader = format.read(renaming, options);
  return {
    take: (piece) => reader.take(piece),
    stop: () => reader.stop?.(),
    end() {
      reader.end();
      renaming.refuseUnused();
    },
  };
}

/** @throws UsageError if the named format is unknown, or if no format recognizes the text. */
export function formatOf(
  beginning: string,
  file: string,
  name: string | undefined,
  mappings: Names = {},
): Format {
  const found =
    name === undefined
      ? FORMATS.find((format) => format.recognises(beginning, mappings))
      : FORMATS.find((format) => format.name === name);
  if (found !== undefined) return found;
  const names = FORMATS.map((format) => format.name);
  if (name !== undefined) throw unknownName("format", name, names);
  if (/\.[ct]sv(?:\.gz)?$/i.test(file)) return csv;
  const first = beginning.split("\n").findIndex((line) => line.trim() !== "");
  const text = beginning.split("\n")[first]?.trim().slice(0, 120) ?? "";
  throw new UsageError(`${file}:${first + 1}: cannot detect the history format from: ${text}`, {
    hint: `Remove any text that is not part of the history, or name the format: --format ${names.join(", ")}.`,
  });
}
