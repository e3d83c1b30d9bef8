import { UsageError } from "../../core/errors.ts";
import { exactNumber, wordOf } from "../../core/exact.ts";
import { NEMESIS } from "../../core/ids.ts";
import type { Json } from "../../core/json.ts";
import {
  byLines,
  type Entry,
  type EntrySink,
  type Format,
  type TextReader,
} from "../reading/format.ts";
import { processIn } from "../reading/processes.ts";
import { TORN_LINE } from "../reading/torn-line.ts";
import { plainWords, withPlainNames } from "./edn/plain-words.ts";
import {
  errorIn,
  loggedAt,
  type OperationLine,
  operationLine,
  splitValue,
} from "./jepsen/operation-line.ts";
import { Printings } from "./jepsen/printings.ts";

/**
 * What Jepsen prints while it runs, its `jepsen.log`, and its `history.txt`: process, type, function, value and error, with
 * tabs between them, and a header before them where they came through a logger. Other lines are passed over, unless they look
 * like a broken operation.
 *
 * Versions until 2015 (`jepsen.util - 0`) tested registers alone, and had another habit: an error takes the place of the value,
 * and a cas that failed without one compared and found another value. Elsewhere a failed operation says nothing.
 */
export const jepsenLog: Format = {
  name: "jepsen-log",
  summary: "jepsen.log, history.txt, and what Jepsen prints while it runs",
  recognises: (beginning) =>
    !/^\s*[[({#]/.test(beginning) &&
    (LOGGED.test(beginning) || beginning.split("\n").some(isOperation)),
  read: (sink) => new JepsenLogReader(sink),
};

/** The options of a test and what sets up its nodes may be longer than the beginning of the text. */
const LOGGED = /\b(?:DEBUG|INFO|WARN|ERROR)\b.*\bjepsen\.\w/;

function isOperation(line: string): boolean {
  const found = operationLine(line);
  return found !== null && found !== "broken";
}

class JepsenLogReader implements TextReader {
  readonly #sink: EntrySink;
  readonly #printings: Printings;
  readonly #asked = new Map<string, Json | undefined>();
  readonly #lines = byLines((text, line) => this.#readLine(text, line));
  #firstMs: number | undefined;
  #endsInLine = true;
  /** Whether the line that is read is the last, and has no line end: its writer may have been killed. */
  #isCut = false;
  /** The most characters that a number or a keyword had as a value. */
  #longestWord = 0;
  #isFound = false;

  constructor(sink: EntrySink) {
    this.#sink = sink;
    this.#printings = new Printings(sink.file);
  }

  take(piece: string): void {
    this.#endsInLine = piece === "" ? this.#endsInLine : piece.endsWith("\n");
    this.#lines.take(piece);
  }

  end(): void {
    this.#isCut = !this.#endsInLine;
    this.#lines.end();
    if (this.#isFound) return;
    throw new UsageError(`${this.#sink.file}: no operation in it`, {
      hint: "Lines of a Jepsen log end in: process :type :f value. Name the right format with --format.",
    });
  }

  #readLine(text: string, line: number): void {
    const operation =
      operationLine(text) ?? (this.#isCut && BEGINNING.test(text) ? "broken" : null);
    if (operation === null) this.#printings.prose(text);
    else if (operation === "broken" || (this.#isCut && operation.rest === ""))
      this.#broken(text, line);
    else if (this.#printings.isRepeated(operation, line)) this.#sink.setAside(PRINTED_AGAIN, line);
    else this.#enter(operation, text, line);
  }

  #enter(operation: OperationLine, text: string, line: number): void {
    const { f, header, process, type } = operation;
    if (this.#mayGoOn(operation)) {
      this.#sink.setAside(HALF_WORD, line);
      return;
    }
    const found = this.#valueAndError(operation);
    if (found === null) {
      this.#broken(text, line);
      return;
    }
    this.#isFound = true;
    const name = processIn(process.startsWith(":") ? process : exactNumber(process)) ?? process;
    const { value } = found;
    if (type === "invoke" && name !== NEMESIS && found.error !== undefined)
      throw new UsageError(
        `${this.#sink.file}:${line}: the invocation has more than one value: ${operation.rest}`,
        {
          hint: "If the file is a table, give it a header row with tabs between the names, such as: process type f key value.",
        },
      );
    if (type === "invoke") this.#asked.set(process, value);
    const time = this.#timeOf(header);
    this.#sink.entry({
      line,
      process: name,
      type,
      f: wordOf(f),
      ...(value !== undefined && {
        value: name === NEMESIS ? plainWords(value) : withPlainNames(value),
      }),
      ...(found.error !== undefined && { error: found.error }),
      ...(time !== undefined && { time }),
    });
  }

  /** Whether the value may be the beginning of a longer one: 3 of 31, at the end of a file without a line end. */
  #mayGoOn({ process, rest, type }: OperationLine): boolean {
    const isValue = (type === "ok" || type === "invoke") && !process.startsWith(":");
    if (!isValue || !WORD.test(rest) || WHOLE_WORDS.includes(rest)) return false;
    if (this.#isCut) return rest.length < this.#longestWord || /^[a-z]/i.test(rest);
    this.#longestWord = Math.max(this.#longestWord, rest.length);
    return false;
  }

  /** Null for a value that cannot be read. */
  #valueAndError({ f, header, process, rest, type }: OperationLine): ValueAndError | null {
    const { file } = this.#sink;
    const isEnd = type === "fail" || type === "info";
    if (rest === "" && !isEnd && !process.startsWith(":")) return null;
    const found = rest === "" ? { value: null, error: "" } : splitValue(rest, file);
    if (process.startsWith(":")) return { value: found?.error === "" ? found.value : rest };
    if (found === null) return isEnd ? { error: rest } : null;
    const { error, value } = found;
    if (error !== "") return { value, error: plainWords(errorIn(error, file)) };
    const isError = isEnd && typeof value === "string" && value !== this.#asked.get(process);
    if (isError) return { error: plainWords(value) };
    const isComparison = type === "fail" && f === ":cas" && header.endsWith("-");
    return isComparison ? { value, error: "precondition-failed" } : { value };
  }

  #timeOf(header: string): Entry["time"] {
    const moment = loggedAt(header);
    this.#firstMs ??= moment;
    return moment === undefined ? undefined : (moment - (this.#firstMs ?? 0)) * 1_000_000;
  }

  #broken(text: string, line: number): void {
    if (!this.#isCut) throw brokenLine(this.#sink.file, line, text);
    this.#sink.setAside(TORN_LINE, line);
  }
}

interface ValueAndError {
  /** Left out: it is that of the invocation. */
  readonly value?: Json;
  readonly error?: Json;
}

/** Of an operation: its process, and not all of its type. */
const BEGINNING = /(?:^\s*|[-:]\s+)\d+\s*:?[a-z]*$/;

const WORD = /^[^\s"()[\]{}]+$/;
const WHOLE_WORDS = ["nil", "true", "false"];

const HALF_WORD = {
  what: "value that may be cut short",
  why: "its line is the last and has no line end, and other values are longer; with a line end behind it, it is judged",
  mayHide: true,
};

const PRINTED_AGAIN = {
  what: "operation that is printed again",
  why: "Jepsen prints the history once more when it has judged it",
  mayHide: false,
};

function brokenLine(file: string, line: number, text: string): UsageError {
  return new UsageError(`${file}:${line}: not an operation: ${text.trim().slice(0, 120)}`, {
    hint: "An operation is: process :type :f value, with tabs between them, and an error behind them. The value is EDN.",
  });
}
