import { UsageError } from "../../../core/errors.ts";
import type { OpType } from "../../../core/history/op.ts";
import type { Json } from "../../../core/values/json.ts";
import { EdnParser, INCOMPLETE } from "../edn/parser.ts";

/** An operation line of a Jepsen log or `history.txt`. */
export interface OperationLine {
  /** A number as text, or a keyword: `:nemesis`. */
  readonly process: string;
  readonly type: OpType;
  /** With its colon. */
  readonly f: string;
  /** The rest of the line: a value and an optional error. */
  readonly rest: string;
  /** The logger prefix. Empty in `history.txt` and in reports. */
  readonly header: string;
}

/**
 * Matches process, type and function. The process starts the line or follows a logger prefix (`INFO  jepsen.util - `,
 * `2025-03-01 10:00:00,100{GMT} INFO [jepsen worker 0] jepsen.util: `). With tab-separated fields, it can follow any
 * whitespace.
 */
const OPERATION =
  /(?:^\s*|[-:]\s+|\s(?=\S+\t:))(?<process>\d+|:[\w.*+!?<>=-]+)\s+:(?<type>invoke|ok|fail|info)\s+(?<f>:[^\s"(){}[\],]+|nil)(?=\s|$)/;
/** Matches an operation that is truncated or malformed after the process, or that has no process. */
const BROKEN =
  /(?:^\s*|[-:]\s+|\s)(?:\d+|:[\w.*+!?<>=-]+)(?:\t+:(?:invoke|ok|fail|info|$)|\s+:(?:invoke|ok|fail|info)\s*$)|(?:^|\t):(?:invoke|ok|fail|info)\t+:/;

/** Returns null for other log lines, and `"broken"` for a partial operation. */
export function operationLine(text: string): OperationLine | "broken" | null {
  const found = OPERATION.exec(text);
  if (found === null) return BROKEN.test(text) ? "broken" : null;
  const { f = "", process = "", type } = found.groups ?? {};
  const end = found.index + found[0].length;
  const header = text.slice(0, text.indexOf(process, found.index)).trim();
  return { process, type: type as OpType, f, rest: text.slice(end).trim(), header };
}

/** Splits a text into its leading EDN value and the rest. Null if it does not start with a valid value. */
export function splitValue(
  text: string,
  file: string,
): { readonly value: Json; readonly error: string } | null {
  const parser = new EdnParser(file);
  parser.text = text;
  parser.isWhole = true;
  try {
    const value = parser.value();
    return { value, error: text.slice(parser.at).trim() };
  } catch (thrown) {
    if (thrown === INCOMPLETE || thrown instanceof UsageError) return null;
    throw thrown;
  }
}

/** Parses an error as EDN if possible, and otherwise keeps its text. */
export function errorIn(text: string, file: string): Json {
  const found = splitValue(text, file);
  return found === null || found.error !== "" || isSymbol(found.value) ? text : found.value;
}

function isSymbol(value: Json): boolean {
  return typeof value === "object" && value !== null && "#exact" in value;
}

/** The logger's timestamp in Unix milliseconds, if the prefix has one. */
export function loggedAt(header: string): number | undefined {
  const [, day, time, milliseconds] = STAMP.exec(header) ?? [];
  const moment = Date.parse(`${day}T${time}.${milliseconds}Z`);
  return Number.isNaN(moment) ? undefined : moment;
}

const STAMP = /(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[,.](\d{3})/;
