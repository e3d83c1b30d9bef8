import { UsageError } from "../../../core/errors.ts";
import {
  canonicalJson,
  isJsonObject,
  type Json,
  type JsonObject,
} from "../../../core/values/json.ts";
import type { EntrySink, Names, TextReader } from "../../reading/format.ts";
import { RecordReader } from "../../reading/records/record-reader.ts";
import { TORN_LINE } from "../../reading/torn-line.ts";
import { CharCode, closes, isRecordAhead } from "./characters.ts";
import { EdnScanner } from "./edn-scanner.ts";
import { EdnParser, INCOMPLETE } from "./parser.ts";

/**
 * Reads each top-level value as a record. If the text is a single vector or list, its elements are the records. A
 * truncated last line is skipped, except inside such a vector or list.
 */
export function ednEntries(sink: EntrySink, names: Names): TextReader {
  const parser = new EdnParser(sink.file);
  const scanner = new EdnScanner();
  const records = new RecordReader(sink, names, "edn");
  /** The opening bracket of the enclosing vector or list, if any. */
  let around: number | null = null;
  let aroundLine = 0;
  let hasStarted = false;
  let hasRecords = false;
  /** Do not retry an incomplete value until the text has this length. */
  let retryLength = 0;

  const readOne = (): boolean => {
    const code = parser.peek();
    if (Number.isNaN(code)) return false;
    if (!hasStarted) {
      hasStarted = true;
      if (code === CharCode.openBracket || code === CharCode.openParenthesis) {
        around = code;
        aroundLine = parser.line;
        parser.at++;
        return true;
      }
    }
    if (around !== null && closes(code, around)) {
      around = null;
      parser.at++;
      return true;
    }
    const { line } = parser;
    const usual = records.mayScan ? scanner.entry(parser.text, parser.at, line) : null;
    if (usual !== null && records.takeScanned(usual, scanner.index)) parser.at = scanner.at;
    else {
      const record = recordOf(parser.value(), line, sink.file);
      records.take(record, line, parser.line === line && isRecordAhead(parser.text, parser.at));
    }
    hasRecords = true;
    return true;
  };

  const readAll = () => {
    for (;;) {
      const { at, line } = parser;
      try {
        if (!readOne()) break;
      } catch (thrown) {
        if (thrown !== INCOMPLETE) throw thrown;
        parser.returnTo(at, line);
        return;
      }
    }
  };

  return {
    take(piece) {
      parser.text = parser.text.slice(parser.at) + piece;
      parser.at = 0;
      if (parser.text.length < retryLength) return;
      readAll();
      const left = parser.text.length - parser.at;
      retryLength = left < piece.length ? 0 : 2 * left;
    },
    end() {
      parser.isWhole = true;
      readAll();
      const isInValue = !isAtEnd(parser);
      if (around !== null) throw parser.unclosed(String.fromCharCode(around), aroundLine);
      if (isInValue) {
        if (!hasRecords || /\n\s*\S/.test(parser.text.slice(parser.at))) throw parser.unfinished();
        sink.skip(TORN_LINE, parser.line);
      }
      records.end();
    },
    stop: () => records.stop(),
  };
}

/** The map itself, also if it is printed as a tagged record such as `#jepsen.history.Op{...}`. */
function recordOf(value: Json, line: number, file: string): JsonObject {
  if (!isJsonObject(value))
    throw new UsageError(
      `${file}:${line}: an operation must be a map, but found ${canonicalJson(value).slice(0, 120)}`,
      {
        hint: "An operation is a map with :process, :type (:invoke :ok :fail :info), :f and :value.",
      },
    );
  const [name = "", other] = Object.keys(value);
  const isTagged = other === undefined && /^#.*[a-z]\.?Op$/i.test(name);
  return isTagged ? recordOf(value[name] ?? null, line, file) : value;
}

function isAtEnd(parser: EdnParser): boolean {
  try {
    return Number.isNaN(parser.peek());
  } catch (thrown) {
    if (thrown === INCOMPLETE) return false;
    throw thrown;
  }
}
