import type { OpType } from "../../core/history/op.ts";
import type { Json } from "../../core/values/json.ts";

/**
 * A history file format. To add one, export its `Format` from a file in `formats/`, list it in `formats/index.ts` (the first
 * format that recognizes a text reads it), and add a row to `docs/histories.md`.
 *
 * A format only parses. `decode.ts` runs before it (gzip, byte order marks, UTF-16). `history-builder.ts` runs after it
 * (relative times, ordering, keys in values, pairing, named processes). `core/values/exact.ts` encodes values that JSON lacks.
 */
export interface Format {
  /** The value for `--format`. */
  readonly name: string;
  /** A short description for `--help` and error messages. */
  readonly summary: string;
  /** Whether its records have named fields, which `--field` can map. */
  readonly hasFields?: true;
  /** Whether the first 64 KiB of a text are in this format. */
  recognises(beginning: string, names: Names): boolean;
  read(sink: EntrySink, names: Names): TextReader;
}

/** The user's mappings from the names in a file to Faultline's names. */
export interface Names {
  /**
   * `--field key=register` is `{ key: "register" }`: Faultline's name for a field, then the name in the file.
   * `{ ignore: "a,b" }` ignores the fields `a` and `b`, and `{ key: "table,id" }` makes one key of two fields.
   * In a check, `{ unwrap: "text" }` takes the value of each read from the part `text` of its result.
   */
  readonly fields?: Readonly<Record<string, string>> | undefined;
  /** `--op increment=add` is `{ increment: "add" }`: the name of an operation in the file, then Faultline's name. */
  readonly ops?: Readonly<Record<string, string>> | undefined;
  /** Fields that are reported as unused, whatever their names suggest. See `UnclearFields`. */
  readonly extra?: readonly string[] | undefined;
}

/** Receives a text in chunks that can be split anywhere, so files can be larger than memory. See {@link byLines}. */
export interface TextReader {
  take(piece: string): void;
  /** No more text follows. */
  end(): void;
  /** Called instead of `end` when the caller stops early. It can still reject what it has read. */
  stop?(): void;
}

/** Receives the entries that a format parses, in file order. */
export interface EntrySink {
  /** The name of the file, for `UsageError`s: `${file}:${line}: ...`. */
  readonly file: string;
  entry(entry: Entry): void;
  /** Reports something that looks like part of the history but is skipped. Ordinary log lines do not count. */
  skip(kind: SkipReason, line: number): void;
  /** Declares that the file has no real-time order: entries are ordered only within each process. */
  withoutRealTime(): void;
}

/** See `SkippedItem`. */
export interface SkipReason {
  /** In the singular: `operation of another test`. */
  readonly what: string;
  /** One sentence on why it is skipped and how to have it checked. */
  readonly why: string;
  readonly mayHide: boolean;
}

/** An invocation or completion as parsed from a file. */
export interface Entry {
  /** The 1-based line on which the entry starts. */
  readonly line: number;
  /** See `Op.arrayIndex`. */
  readonly arrayIndex?: number | undefined;
  /** A number, or a name without its colon: `nemesis`. */
  readonly process: number | string;
  readonly type: OpType;
  readonly f: string;
  /** If absent, the key may be inside the value: see `findKeys`. */
  readonly key?: Json | undefined;
  /** Default for a completion: the invocation's value. */
  readonly value?: Json | undefined;
  /**
   * Nanoseconds since any fixed origin, as a bigint if a number would round. If any time has a fraction, all are
   * seconds.
   */
  readonly time?: number | bigint | undefined;
  /** The node that responded. */
  readonly node?: string | undefined;
  /** `precondition-failed` for a cas that found another value. */
  readonly error?: Json | undefined;
  /** What a failed cas found instead. */
  readonly observed?: Json | undefined;
  /** See `Op.result`. */
  readonly result?: Json | undefined;
  /** The file's name for the field that `result` is from. */
  readonly resultField?: string | undefined;
  /** See `Op.previous`. */
  readonly previous?: Json | undefined;
  /** Jepsen's `:final? true`. */
  readonly final?: true;
  /** Jepsen's `:seek-to-beginning? true`. */
  readonly seekToBeginning?: true;
  /** Jepsen's `:rebalance-log`. */
  readonly rebalanceLog?: Json;
}

/** Calls `visit` with each line, without its line end, and its 1-based number. Calls `end` after the last line. */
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
