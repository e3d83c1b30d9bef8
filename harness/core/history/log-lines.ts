import { z } from "zod";
import type { NodeId } from "../ids.ts";
import type { Json } from "../values/json.ts";

/** The anomalies that a log line can show. `log-pattern` is a match of the user's own pattern. */
export const LOG_ANOMALIES = ["panic", "failed-assertion", "log-pattern"] as const;
export type LogAnomaly = (typeof LOG_ANOMALIES)[number];

/** Receives one line of a node's log, without the line break. */
export type LogListener = (node: NodeId, line: string) => void;

/** The lines that the nodes of a run log, as they appear. */
export interface LogFeed {
  onLine(listener: LogListener): void;
  /** Delivers the lines that have been logged but not yet read. */
  flush?(): void;
  /**
   * Delivers the logs that can be read only after the nodes have stopped, and ends the feed.
   * @returns the number of bytes that were skipped in all, because a node logged too fast.
   */
  close?(): number;
}

/** A regular expression between slashes, with its flags, as in `/snapshot \d+/i`. */
export const PATTERN_LITERAL = /\/(?:\\.|\[(?:\\.|[^\]\\])*\]|[^/\\[])+\/[a-z]*/;

const WHOLE_LITERAL = new RegExp(`^${PATTERN_LITERAL.source}$`);
const FLAGS = /\/[dgimsuvy]*$/;

export function isPatternLiteral(text: string): boolean {
  return WHOLE_LITERAL.test(text) && FLAGS.test(text);
}

/**
 * Parses a pattern for log lines: `/snapshot/i`, or just `snapshot`. A path such as `/var/log` has no valid flags, so it
 * is the second form. The result keeps no state between matches.
 * @throws SyntaxError
 */
export function logPattern(text: string): RegExp {
  if (!isPatternLiteral(text)) return new RegExp(text);
  const end = text.lastIndexOf("/");
  return new RegExp(text.slice(1, end), text.slice(end + 1).replaceAll(/[gy]/g, ""));
}

/** Why the text is not a pattern for log lines, or null if it is one. */
export function whyNotLogPattern(text: string): string | null {
  try {
    return logPattern(text).test("") ? "the pattern matches an empty line" : null;
  } catch (thrown) {
    return thrown instanceof SyntaxError ? thrown.message : String(thrown);
  }
}

/** A pattern for log lines as text or as a RegExp. The result is text. */
export const logPatternSchema = z
  .union([z.instanceof(RegExp), z.string(), z.number()], "expected a regular expression")
  .transform(String)
  .superRefine((text, context) => {
    const message = whyNotLogPattern(text);
    if (message !== null) context.addIssue({ code: "custom", message });
  });

/** One pattern or several. */
export const logPatternsSchema = z.preprocess(
  (given) => [given ?? []].flat(),
  z.array(logPatternSchema),
);

const TEMPLATE_CHARS = 120;

/**
 * The constant part of a log line. Quoted values, and words that contain a digit, become `*`, so that all lines of one
 * logging statement have the same template. JSON lines keep their quoted text, which holds the message.
 */
export function templateOf(line: string): string {
  const unquoted = line.startsWith("{") ? line : line.replaceAll(/"[^"]*"|'[^'\s]*'/g, "*");
  return unquoted
    .replaceAll(/[\w.:/-]+/g, (word) => (/\d/.test(word) ? "*" : word))
    .replaceAll(/\*[^A-Za-z]*/g, "* ")
    .slice(0, TEMPLATE_CHARS)
    .trimEnd();
}

/** The log line for a note of a built-in node. It is the same on every driver. */
export function noteLine(event: string, detail: Json): string {
  return `${event} ${JSON.stringify(detail)}`;
}
