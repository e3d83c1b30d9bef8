import { FaultlineError, messageOf, UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history.ts";
import type { SetAside } from "../../core/set-aside.ts";
import { unknownName } from "../../core/unknown-name.ts";
import { csv } from "../formats/csv.ts";
import { FORMATS } from "../formats/index.ts";
import { decodeText } from "./decode.ts";
import { fileBytes } from "./file-bytes.ts";
import type { EntrySink, Format, Names, TextReader } from "./format.ts";
import { type BuildOptions, HistoryBuilder } from "./history-builder.ts";
import { RenamingSink } from "./operation-names.ts";
import { StraightPass, type StraightVisitor } from "./straight-pass.ts";

export interface ReadOptions extends BuildOptions {
  /** The name of its format. Default: the one that recognises the beginning. */
  readonly format?: string | undefined;
  /** What messages call the file. Default: its path. */
  readonly name?: string | undefined;
}

/** A format is recognised by so much of a text. */
const BEGINNING = 64 * 1024;

/**
 * Reads a history from a file of any format that is known: the one way in for all that people bring.
 *
 * @throws UsageError that names file, line, value and cure.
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

/** The same from bytes that come in. */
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
 * Shows a visitor each line of a history as it comes and keeps none, so that there may be any number of them.
 *
 * @returns what was set aside; null when it takes the whole history to know what its lines mean: then what was visited means
 * nothing.
 */
export async function passThrough(
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  options: ReadOptions,
  visitor: StraightVisitor,
): Promise<readonly SetAside[] | null> {
  const pass = new StraightPass(name, options, visitor);
  await readEntries(bytes, pass, options, () => pass.isEnough);
  pass.end();
  return pass.isStraight ? pass.setAsides.all : null;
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
      if (options.format === undefined && beginning.length < BEGINNING) continue;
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

/** The same from a text. */
export function historyIn(text: string, name: string, options: ReadOptions = {}): History {
  const builder = new HistoryBuilder(name, options);
  const reader = readerOf(text.slice(0, BEGINNING), builder, options);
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

/** @throws UsageError for a format that nobody knows, and where none recognises the text. */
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
  throw new UsageError(`${file}:${first + 1}: no format of histories begins like this: ${text}`, {
    hint: `Leave out what is no history, or name its format: --format ${names.join(", ")}.`,
  });
}
