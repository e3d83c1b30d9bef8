import { UsageError } from "../../core/errors.ts";
import { NEMESIS } from "../../core/ids.ts";
import { exactNumber, wordOf } from "../../core/values/exact.ts";
import type { Json } from "../../core/values/json.ts";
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
import { RepeatDetector } from "./jepsen/repeat-detector.ts";

/**
 * Jepsen's console output, `jepsen.log` and `history.txt`: tab-separated process, type, function, value and error, after an
 * optional logger prefix. Other lines are ignored, unless they look like a malformed operation.
 *
 * Versions until 2015 (`jepsen.util - 0`) tested only registers and print an error in place of the value. In those logs, a
 * failed cas without an error found a different value. In all other logs, a failed operation carries no information.
 */
export const jepsenLog: Format = {
  name: "jepsen-log",
  summary: "jepsen.log, history.txt, and what Jepsen prints while it runs",
  recognises: (beginning) =>
    !/^\s*[[({#]/.test(beginning) &&
    (LOGGED.test(beginning) || beginning.split("\n").some(isOperation)),
  read: (sink) => new JepsenLogReader(sink),
};

/** Test options and node setup can fill the whole sample that is used for format detection. */
const LOGGED = /\b(?:DEBUG|INFO|WARN|ERROR)\b.*\bjepsen\.\w/;

function isOperation(line: string): boolean {
  const found = operationLine(line);
  return found !== null && found !== "broken";
}

class JepsenLogReader implements TextReader {
  readonly #sink: EntrySink;
  readonly #printings: RepeatDetector;
  readonly #invokedValues = new Map<string, Json | undefined>();
  readonly #lines = byLines((text, line) => this.#readLine(text, line));
  #firstMs: number | undefined;
  #endsInLine = true;
  /** Whether the current line is the last and has no newline, so its writer may have been killed. */
  #isUnterminated = false;
  /** The length of the longest number or keyword value so far. */
  #longestWord = 0;
  #isFound = false;

  constructor(sink: EntrySink) {
    this.#sink = sink;
    this.#printings = new RepeatDetector(sink.file);
  }

  take(piece: string): void {
    this.#endsInLine = piece === "" ? this.#endsInLine : piece.endsWith("\n");
    this.#lines.take(piece);
  }

  end(): void {
    this.#isUnterminated = !this.#endsInLine;
    this.#lines.end();
    if (this.#isFound) return;
    throw new UsageError(`${this.#sink.file}: no operations found`, {
      hint: "Lines of a Jepsen log end in: process :type :f value. Name the right format with --format.",
    });
  }

  #readLine(text: string, line: number): void {
    const operation =
      operationLine(text) ??
      (this.#isUnterminated && PARTIAL_OPERATION.test(text) ? "broken" : null);
    if (operation === null) this.#printings.prose(text);
    else if (operation === "broken" || (this.#isUnterminated && operation.rest === ""))
      this.#broken(text, line);
    else if (this.#printings.isRepeated(operation, line)) this.#sink.skip(PRINTED_AGAIN, line);
    else this.#enter(operation, text, line);
  }

  #enter(operation: OperationLine, text: string, line: number): void {
    const { f, header, process, type } = operation;
    if (this.#mayBeTruncated(operation)) {
      this.#sink.skip(TRUNCATED_VALUE, line);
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
    if (type === "invoke") this.#invokedValues.set(process, value);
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

  /** Whether the last value of a file without a final newline could be truncated, such as 3 for 31. */
  #mayBeTruncated({ process, rest, type }: OperationLine): boolean {
    const isValue = (type === "ok" || type === "invoke") && !process.startsWith(":");
    if (!isValue || !WORD.test(rest) || LITERALS.includes(rest)) return false;
    if (this.#isUnterminated) return rest.length < this.#longestWord || /^[a-z]/i.test(rest);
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
    const isError =
      isEnd && typeof value === "string" && value !== this.#invokedValues.get(process);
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
    if (!this.#isUnterminated) throw brokenLine(this.#sink.file, line, text);
    this.#sink.skip(TORN_LINE, line);
  }
}

interface ValueAndError {
  /** Default: the invocation's value. */
  readonly value?: Json;
  readonly error?: Json;
}

/** The start of an operation line: a process and an incomplete type. */
const PARTIAL_OPERATION = /(?:^\s*|[-:]\s+)\d+\s*:?[a-z]*$/;

const WORD = /^[^\s"()[\]{}]+$/;
const LITERALS = ["nil", "true", "false"];

const TRUNCATED_VALUE = {
  what: "possibly truncated value",
  why: "the last line has no newline, and other values are longer; add a newline to have it checked",
  mayHide: true,
};

const PRINTED_AGAIN = {
  what: "repeated operation",
  why: "Jepsen prints the history again after its analysis",
  mayHide: false,
};

function brokenLine(file: string, line: number, text: string): UsageError {
  return new UsageError(`${file}:${line}: not an operation: ${text.trim().slice(0, 120)}`, {
    hint: "An operation line has a process, :type, :f, an EDN value and an optional error, separated by tabs.",
  });
}
