// Finds the line of a program's output that says why it crashed, in any language.

import { logRecordOf } from "./log-record.ts";
import { crashIn } from "./log-signatures.ts";

/** The lines of stack traces and register dumps, which never say what went wrong. */
const STACK_FRAME = new RegExp(
  [
    /^\s*$|^\s+(?:at |\.\.\.|\/)/, // Java, Node.js, and the files of Go and Rust
    /^\s*(?:goroutine \d+.*:$|created by |runtime stack:|\[signal SIG|exit status \d+$)/,
    /^\s*[\w./*()[\]%-]+\((?:[\s,{}?]|0x[\da-f]+|\.\.\.)*\)$|^\s+\S+\.(?:go|s):\d+/,
    /^\s+\d+: +\S|^\s*(?:stack backtrace:|note: .*RUST_BACKTRACE)/,
    /^\s+File ".*", line \d|^\s*[~^]+$/, // Python
    /^\s*(?:#\d+|@|[a-z]\w{1,5}) +0x[\da-f]+/,
  ]
    .map(({ source }) => source)
    .join("|"),
);

export function isStackFrame(line: string): boolean {
  return STACK_FRAME.test(line);
}

/** Runtimes print these as they die. Unlike the signatures of `crashIn`, they may have a cause outside the program. */
const LAST_WORDS =
  /^(?:terminate called |fatal runtime error: |SIG[A-Z]+: |Fatal Python error: |Exception in thread "main" )|\bpanicked at /;
/** The message is on the next line. */
const CONTINUED = /panicked at .*:\d+:$|^terminate called after throwing|=== ASSERTION FAILED ===/;
const EXCEPTION = /\w(?:Error|Exception)(?::|$)|^Error\b/;
const ONLY_EXITS = /^\W*(?:\w+ ){0,4}(?:exit|shut|stopp|abort|halt|terminat)\w*(?: \w+){0,4}\W*$/i;

/** Whether a runtime or a server reports its own crash in this line. */
export function startsCrash(line: string): boolean {
  return crashIn(line.trim()) !== null || LAST_WORDS.test(line.trim());
}

/** Whether the line reports a crash, an exception or an error. */
export function isErrorLine(line: string): boolean {
  const { level, message } = logRecordOf(line);
  if (level !== null) return level !== "WARN";
  return (
    startsCrash(line) ||
    (!isStackFrame(line) && (EXCEPTION.test(message) || /^\W*(?:error|fatal)\b/i.test(message)))
  );
}

/** The node's output in the message of an incident or of a failed start, without the indentation of the message. */
export function outputIn(message: string): readonly string[] {
  const lines = message.split("\n").filter((it, at) => at > 0 && /^\s+\S/.test(it));
  return lines.map((it) => it.replace(/^ {1,4}/, ""));
}

/** The message that best explains why the program ended, without its header. Null if no line names an error. */
export function causeIn(output: readonly string[]): string | null {
  const lines = output.filter((it) => !isStackFrame(it));
  const records = lines.map(logRecordOf);
  const last = (test: (message: string, level: string) => boolean): number =>
    records.findLastIndex(({ level, message }) => test(message, level ?? ""));
  // Later panics follow from the first, but a Java exception is followed by its causes.
  const crash = lines.findIndex((it) => startsCrash(it) && !it.includes("Exception in thread"));
  const candidates = [
    crash,
    Math.max(
      last((message) => EXCEPTION.test(message)),
      pythonErrorAt(lines),
      last((message, level) => /FATAL|PANIC/.test(level) && !ONLY_EXITS.test(message)),
    ),
    last(
      (message, level) =>
        /\b(?:fatal|panic|assertion)\b/i.test(`${level} ${message}`) && !ONLY_EXITS.test(message),
    ),
    last((message, level) => level === "ERROR" && !ONLY_EXITS.test(message)),
    last((message, level) => /\b(?:fatal|error|cannot|failed)\b/i.test(`${level} ${message}`)),
  ];
  const at = candidates.find((it) => it >= 0);
  if (at === undefined) return null;
  const told = CONTINUED.test(lines[at]?.trim() ?? "") ? lines[at + 1] : undefined;
  return nameableText(told ?? lines[at] ?? "");
}

/** The message of a line, without what differs between machines, threads and runs. */
export function nameableText(line: string): string {
  const { fields, level, message } = logRecordOf(line);
  return (fields === null && level !== null ? `${level} ${message}` : message)
    .replace(/^thread '.*' panicked at '(.*)', \S+$/, "$1")
    .replace(/^.*?: (?=Assertion [`'])|^what\(\): |^==> /, "")
    .replace(/ \[recovered.*\]$| \(\d+ times\)$/, "");
}

/** An exception of any name ends a traceback, as the first line that is not indented further. */
function pythonErrorAt(lines: readonly string[]): number {
  const start = lines.findLastIndex((it) => it.trim() === "Traceback (most recent call last):");
  const indent = lines[start]?.search(/\S/) ?? -1;
  return lines.findIndex((it, at) => at > start && it.search(/\S/) <= indent);
}
