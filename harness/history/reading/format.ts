import type { Json } from "../../core/json.ts";
import type { OpType } from "../../core/op.ts";

/**
 * A format that histories are read from. To add one: a file in `formats/` that exports its `Format`, a line in
 * `formats/index.ts` (the first that recognises a text reads it), and a row in `docs/histories.md`.
 *
 * A format says what stands in a text, and nothing more. Bytes are decoded before it (`decode.ts`: gzip, byte-order
 * marks, UTF-16), and what all histories have in common comes after it (`history-builder.ts`: times made relative,
 * order, keys in values, pairing, processes named by a word). Values that JSON cannot carry are made by `core/exact.ts`.
 */
export interface Format {
  /** As `--format` names it. */
  readonly name: string;
  /** What writes it, in a few words, for `--help` and error messages. */
  readonly summary: string;
  /** Whether its records have named fields, which `--field` can map. */
  readonly hasFields?: true;
  /** Whether the beginning of a text, up to 64 KiB of it, is of this format. */
  recognises(beginning: string, names: Names): boolean;
  /** Begins to read a text. */
  read(sink: EntrySink, names: Names): TextReader;
}

/** The user's mappings from the names in a file to Faultline's names. */
export interface Names {
  /**
   * `--field key=register` is `{ key: "register" }`: Faultline's name for a field, then the name in the file.
   * `{ ignore: "a,b" }` ignores the fields `a` and `b`, and `{ key: "table,id" }` makes one key of two fields.
   */
  readonly fields?: Readonly<Record<string, string>> | undefined;
  /** `--op increment=add` is `{ increment: "add" }`: the name of an operation in the file, then Faultline's name. */
  readonly ops?: Readonly<Record<string, string>> | undefined;
}

/** Is given a text piece by piece, cut anywhere, so that files may be larger than memory. See {@link byLines}. */
export interface TextReader {
  take(piece: string): void;
  /** No more text follows. */
  end(): void;
  /** Called instead of `end` when the caller has seen enough. It may still refuse what was read. */
  stop?(): void;
}

/** Where a format puts what it finds, in the order of the file. */
export interface EntrySink {
  /** The name of the file, for `UsageError`s: `${file}:${line}: ...`. */
  readonly file: string;
  entry(entry: Entry): void;
  /** Something that looks like a part of the history, and is left out. Prose between lines of a log is none. */
  setAside(kind: LeftOut, line: number): void;
  /** The file does not tell what ended before something else began: the order of entries counts within each process alone. */
  withoutRealTime(): void;
}

/** See `SetAside`. */
export interface LeftOut {
  /** In the singular: `operation of another test`. */
  readonly what: string;
  /** One sentence: why, and what would judge it. */
  readonly why: string;
  readonly mayHide: boolean;
}

/** What a text says of one operation's beginning or end. */
export interface Entry {
  /** Where it begins in the file, from 1. */
  readonly line: number;
  /** See `Op.arrayIndex`. */
  readonly arrayIndex?: number | undefined;
  /** A number, or the word that stands there, without a colon: `nemesis`. */
  readonly process: number | string;
  readonly type: OpType;
  readonly f: string;
  /** Left out: keys may stand in the values, and are found there. */
  readonly key?: Json | undefined;
  /** Left out at an end: the value that the operation began with. */
  readonly value?: Json | undefined;
  /** Nanoseconds since any moment, the same for the whole text. A bigint where a number would round it. If any has a fraction, all are seconds. */
  readonly time?: number | bigint | undefined;
  /** The node that answered. */
  readonly node?: string | undefined;
  /** `precondition-failed` for a cas that found another value. */
  readonly error?: Json | undefined;
  /** What a failed cas found instead. */
  readonly observed?: Json | undefined;
  /** Jepsen's `:final? true`. */
  readonly final?: true;
}

/**
 * Reads a text line by line: `visit` has each without its line end, and its number from 1.
 *
 * @param end is called after the last.
 */
export function byLines(
  visit: (line: string, lineNumber: number) => void,
  end: () => void = () => undefined,
): TextReader {
  let rest: string[] = [];
  let lineNumber = 0;
  const visitOne = (end: string) => {
    const line = rest.length === 0 ? end : `${rest.join("")}${end}`;
    rest = [];
    visit(line.endsWith("\r") ? line.slice(0, -1) : line, ++lineNumber);
  };
  return {
    take(piece) {
      let begin = 0;
      for (let at = piece.indexOf("\n"); at !== -1; at = piece.indexOf("\n", begin)) {
        visitOne(piece.slice(begin, at));
        begin = at + 1;
      }
      if (begin < piece.length) rest.push(piece.slice(begin));
    },
    end() {
      if (rest.length > 0) visitOne("");
      end();
    },
  };
}
