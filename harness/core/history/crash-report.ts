// Finds the start of a crash report, for messages and stories. Names of failures come from `crash-cause.ts` instead.

import { outputIn, startsCrash } from "./crash-cause.ts";

const REPORT_LINES = 6;
const LINE_CHARS = 2_000;
/** A crash this soon after another follows from it, as an abort follows from a failed assertion. */
const SAME_REPORT_LINES = 10;
/** A program that logs more records than this after a report has survived it. */
const MAX_LATER_RECORDS = 25;
/** A line in JSON or with a time of day. Stacks and register dumps are neither. */
const LOG_RECORD = /^\{"|\d\d:\d\d:\d\d/;
/** Names of failures are made from the indented lines of a message, so these lines must not be indented. */
const QUOTE = "> ";

/** As `strsignal` words them. */
const SIGNALS: Readonly<Record<string, string>> = {
  SIGABRT: "Aborted",
  SIGBUS: "Bus error",
  SIGFPE: "Floating point exception",
  SIGILL: "Illegal instruction",
  SIGPIPE: "Broken pipe",
  SIGSEGV: "Segmentation fault",
  SIGSYS: "Bad system call",
  SIGTRAP: "Trace/breakpoint trap",
  SIGXFSZ: "File size limit exceeded",
};
/** What a program's own signal handler prints. The program then exits with a status or with another signal. */
const CAUGHT_SIGNAL =
  /^\W*(?:Segmentation fault|Bus error|Illegal instruction|Floating.point exception|SIG(?:SEGV|BUS|ILL|FPE|ABRT))\b/;

/** The first lines of the last crash report in the output of one incarnation. Empty if there is none. */
export function crashReportIn(output: readonly string[]): readonly string[] {
  const lines = output.filter((it) => it.trim() !== "");
  const isStart = (line = ""): boolean => startsCrash(line) || CAUGHT_SIGNAL.test(line);
  let start = lines.findLastIndex((it) => isStart(it));
  if (start < 0) return [];
  const records = lines.slice(start).filter((it) => LOG_RECORD.test(it));
  if (records.length > MAX_LATER_RECORDS) return [];
  for (let at = start - 1; at >= start - SAME_REPORT_LINES; at--)
    if (isStart(lines[at])) start = at;
  return lines.slice(start, start + REPORT_LINES).map((it) => it.slice(0, LINE_CHARS));
}

/** The lines to put above a node's last output, if its crash report starts before the lines that are `shown`. */
export function quotedCrash(
  output: readonly string[],
  shown: readonly string[],
): readonly string[] {
  const report = crashReportIn(output);
  if (report[0] === undefined || shown.includes(report[0])) return [];
  return ["Its crash report starts with:", ...report.map((it) => QUOTE + it)];
}

/** The start of the crash report in the message of an incident or of a failed start. */
export function crashReportOf(message: string): readonly string[] {
  const quoted = message.split("\n").filter((it) => it.startsWith(QUOTE));
  return quoted.length > 0
    ? quoted.map((it) => it.slice(QUOTE.length))
    : crashReportIn(outputIn(message));
}

/** The first line of such a message, with its signal in words, and with the signal that the node caught. */
export function exitSentence(message: string): string {
  const [how = ""] = message.split("\n");
  const [first = ""] = crashReportOf(message);
  const caught = CAUGHT_SIGNAL.test(first) ? ` It printed "${withSignalWords(first.trim())}".` : "";
  return withSignalWords(how) + caught;
}

/** Turns `SIGSEGV` into `SIGSEGV (Segmentation fault)`. */
export function withSignalWords(text: string): string {
  return text.replace(/\bSIG[A-Z]+\b/, (it) => (SIGNALS[it] ? `${it} (${SIGNALS[it]})` : it));
}
