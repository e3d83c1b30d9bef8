import type { UsageError } from "../../core/errors.ts";
import type { EntrySink, Format, Names, TextReader } from "../reading/format.ts";
import { jsonIn, notAnOperation, recordOfJson } from "../reading/json-entry.ts";
import { JsonScanner } from "../reading/json-scanner.ts";
import { RecordReader } from "../reading/records/record-reader.ts";
import { endsWithinJson, TORN_LINE } from "../reading/torn-line.ts";

/** JSON Lines, the format that runs write. */
export const jsonl: Format = {
  name: "jsonl",
  summary: "one JSON object per line, as in a run's history.jsonl",
  hasFields: true,
  recognises: (beginning) => /^\s*(?:\{\s*(?:"|\}|$)|$)/.test(beginning),
  read: (sink, names) => new LineReader(sink, names),
};

const CARRIAGE_RETURN = 0x0d;

/** A line with invalid JSON. It counts as truncated if it is the last line, and is an error otherwise. */
interface Torn {
  readonly text: string;
  readonly line: number;
  readonly problem: string;
}

class LineReader implements TextReader {
  readonly #sink: EntrySink;
  readonly #scanner = new JsonScanner();
  #rest: string[] = [];
  #line = 0;
  #torn: Torn | null = null;
  readonly #records: RecordReader;

  constructor(sink: EntrySink, names: Names) {
    this.#sink = sink;
    this.#records = new RecordReader(sink, names, "json");
  }

  take(piece: string): void {
    let begin = 0;
    for (let end = piece.indexOf("\n"); end !== -1; end = piece.indexOf("\n", begin)) {
      this.#line++;
      if (this.#rest.length === 0) this.#read(piece, begin, end);
      else {
        const whole = `${this.#rest.join("")}${piece.slice(begin, end)}`;
        this.#rest = [];
        this.#read(whole, 0, whole.length);
      }
      begin = end + 1;
    }
    if (begin < piece.length) this.#rest.push(piece.slice(begin));
  }

  end(): void {
    const last = this.#rest.join("");
    this.#line++;
    this.#read(last, 0, last.length);
    if (this.#torn !== null) {
      if (!endsWithinJson(this.#torn.text)) throw this.#lineError(this.#torn);
      this.#sink.skip(TORN_LINE, this.#torn.line);
    }
    this.#records.end();
  }

  stop(): void {
    this.#records.stop();
  }

  #read(text: string, begin: number, lineEnd: number): void {
    if (this.#torn !== null && text.slice(begin, lineEnd).trim() !== "")
      throw this.#lineError(this.#torn);
    const end = text.charCodeAt(lineEnd - 1) === CARRIAGE_RETURN ? lineEnd - 1 : lineEnd;
    const scanner = this.#scanner;
    const entry = this.#records.mayScan ? scanner.entry(text, begin, this.#line) : null;
    if (entry === null || scanner.at !== end || !this.#records.takeScanned(entry, scanner.index))
      this.#parseLine(text.slice(begin, end));
  }

  #parseLine(text: string): void {
    if (text.trim() === "") return;
    const { file } = this.#sink;
    const value = jsonIn(text);
    if (value instanceof SyntaxError) {
      this.#torn = { text, line: this.#line, problem: value.message };
      return;
    }
    this.#records.take(recordOfJson(value, this.#line, file), this.#line);
  }

  #lineError({ line, problem, text }: Torn): UsageError {
    return notAnOperation(this.#sink.file, line, problem, text);
  }
}
