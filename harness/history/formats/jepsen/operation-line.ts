import { UsageError } from "../../../core/errors.ts";
import type { Json } from "../../../core/json.ts";
import type { OpType } from "../../../core/op.ts";
import { EdnParser, INCOMPLETE } from "../edn/parser.ts";

/** What a line of Jepsen's logs and of its `history.txt` says of an operation. */
export interface OperationLine {
  /** A number as text, or a keyword: `:nemesis`. */
  readonly process: string;
  readonly type: OpType;
  /** With its colon. */
  readonly f: string;
  /** All that follows: a value, and after it an error. */
  readonly rest: string;
  /** What the logger put before it; empty in `history.txt` and in reports. */
  readonly header: string;
}

/**
 * Process, type and function. A process begins the line, or stands behind a header (`INFO  jepsen.util - `,
 * `2025-03-01 10:00:00,100{GMT} INFO [jepsen worker 0] jepsen.util: `); where tabs part the fields, behind any blank.
 */
const OPERATION =
  /(?:^\s*|[-:]\s+|\s(?=\S+\t:))(?<process>\d+|:[\w.*+!?<>=-]+)\s+:(?<type>invoke|ok|fail|info)\s+(?<f>:[^\s"(){}[\],]+|nil)(?=\s|$)/;
/** The same, cut short or damaged behind the process, and without one. */
const BROKEN =
  /(?:^\s*|[-:]\s+|\s)(?:\d+|:[\w.*+!?<>=-]+)(?:\t+:(?:invoke|ok|fail|info|$)|\s+:(?:invoke|ok|fail|info)\s*$)|(?:^|\t):(?:invoke|ok|fail|info)\t+:/;

/** Null for prose, `"broken"` for what looks like a part of an operation. */
export function operationLine(text: string): OperationLine | "broken" | null {
  const found = OPERATION.exec(text);
  if (found === null) return BROKEN.test(text) ? "broken" : null;
  const { f = "", process = "", type } = found.groups ?? {};
  const end = found.index + found[0].length;
  const header = text.slice(0, text.indexOf(process, found.index)).trim();
  return { process, type: type as OpType, f, rest: text.slice(end).trim(), header };
}

/** The value at the beginning of a text, and what stands behind it; null where there is none that can be read. */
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

/** An error as EDN where it is, and as it stands where it is prose. */
export function errorIn(text: string, file: string): Json {
  const found = splitValue(text, file);
  return found === null || found.error !== "" || isSymbol(found.value) ? text : found.value;
}

function isSymbol(value: Json): boolean {
  return typeof value === "object" && value !== null && "#exact" in value;
}

/** When the logger wrote a line, in milliseconds since 1970; undefined: it does not say. */
export function loggedAt(header: string): number | undefined {
  const [, day, time, milliseconds] = STAMP.exec(header) ?? [];
  const moment = Date.parse(`${day}T${time}.${milliseconds}Z`);
  return Number.isNaN(moment) ? undefined : moment;
}

const STAMP = /(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[,.](\d{3})/;
