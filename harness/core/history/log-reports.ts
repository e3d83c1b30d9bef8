// Reads the reports of race detectors and sanitizers, and the panics that a Go server recovers from. The first line of
// such a report says little, so it is named by the source lines in its stacks.

import { z } from "zod";
import { assertNever } from "../assert.ts";
import { COLORS, logRecordOf } from "./log-record.ts";
import { crashIn } from "./log-signatures.ts";

export const logReportSchema = z.object({
  kind: z.enum(["data-race", "undefined-behavior", "sanitizer", "recovered-panic"]),
  /** What happened, as in `AddressSanitizer: heap-use-after-free`. */
  title: z.string(),
  /** Where, as in `store.go:14`, sorted. A program without line numbers has functions here. */
  sites: z.array(z.string()),
});
export type LogReport = Readonly<z.infer<typeof logReportSchema>>;
export type ReportKind = LogReport["kind"];

/** Rejects almost every line with one search. */
const ANY_REPORT = /DATA RACE|Sanitizer: |runtime error: |panic/i;
const DATA_RACE = /(?:^|\s)WARNING: (?:DATA RACE\s*$|ThreadSanitizer: data race)/;
const UNDEFINED =
  /(?:^|[\s/])([^\s/]+\.(?:[ch](?:c|h|pp|xx|\+\+)?|C|in[cl]|[it]pp|tcc|[ly]):\d+|(?<=\/include\/\S*)\w+:\d+|<unknown>)(?::\d+)?: runtime error: /;
/** Other warnings are about the sanitizer itself. */
const SANITIZER =
  /(?:==\d+==ERROR: |==\d+==WARNING: (?=MemorySanitizer: use-)|WARNING: (?=Thread.*\(pid=\d+\)))(\w+Sanitizer: .*?)(?= on | \(|:|$)/;
const GO_ERROR =
  "runtime error: (?:index out of|slice bounds|invalid memory|integer divide|makeslice)";
/** What precedes the value of a recovered panic in a log message. */
const RECOVERED = new RegExp(
  [
    /\bhttp2?: panic serving \S+: /.source,
    /\[PANIC RECOVER\]|\[Recovery\] .*panic recovered:/.source, // Echo and Gin
    /^\[?(?:panic recovered|recover(?:ed|y) from (?:a )?panic|recovered panic)\]?(?::|$)/.source,
    `(?:^|\\bpanic(?:ked)?[: ].*?)(?=${GO_ERROR})`,
  ].join("|"),
  "i",
);
/** chi and Negroni, whose prefixes look like a log header. */
const RECOVERED_LINE = /^ panic: |^\[negroni\] .*?PANIC: /;

/** The kind of report that starts with this line, or null. */
export function reportStartedBy(colored: string): ReportKind | null {
  if (!ANY_REPORT.test(colored)) return null;
  const line = colored.replace(COLORS, "");
  if (DATA_RACE.test(line)) return "data-race";
  if (UNDEFINED.test(line)) return "undefined-behavior";
  if (SANITIZER.test(line)) return "sanitizer";
  // Go indents the later panics of one crash, and Gin prints the value on a line of its own.
  if (crashIn(line) !== null || /^(?:\t|runtime error: )/.test(line)) return null;
  return panicValueIn(line) === null ? null : "recovered-panic";
}

/** Empty if the value is on a later line. Null if the line reports no recovered panic. */
function panicValueIn(line: string): string | null {
  const { fields, message } = logRecordOf(line);
  const match = RECOVERED_LINE.exec(line) ?? RECOVERED.exec(message);
  if (match === null) return null;
  const rest = match.input.slice(match.index + match[0].length);
  const field = fields?.find((it) => /^(?:panic\S*?|recover\w*|reason|value)=/.test(it));
  return (rest || field?.replace(/^.*?=/, "") || "").replace(/goroutine \d+ \[.*/, "").trim();
}

const MAX_LINES = 300;
const LAST_LINE = /SUMMARY: \w+Sanitizer|={18}$|^\s*created by /;

/** Whether further lines cannot belong to the report. */
export function isWholeReport(lines: readonly string[]): boolean {
  return lines.length >= MAX_LINES || LAST_LINE.test(lines.at(-1) ?? "");
}

const TITLE_CHARS = 400;
const SECOND_ACCESS = /\bPrevious (?:atomic )?(?:read|write) /;
const OTHER_STACK =
  /\b(?:created (?:at|by)|allocated by|freed by|Location is|As if synchronized)\b/;

/** @param logged the first line of a report and those after it. Null if they turn out to show no failure. */
export function reportOf(kind: ReportKind, logged: readonly string[]): LogReport | null {
  const [first = "", ...rest] = logged.map((it) => it.replace(COLORS, ""));
  const end = rest.findIndex((it) => OTHER_STACK.test(it));
  const lines = end < 0 ? rest : rest.slice(0, end);
  switch (kind) {
    case "data-race": {
      // Either access can come first.
      const at = lines.findIndex((it) => SECOND_ACCESS.test(it));
      const stacks = at < 0 ? [lines] : [lines.slice(0, at), lines.slice(at)];
      return { kind, title: "data race", sites: [...new Set(stacks.flatMap(siteIn))].sort() };
    }
    case "undefined-behavior":
      return { kind, title: "undefined behavior", sites: UNDEFINED.exec(first)?.slice(1) ?? [] };
    case "sanitizer":
      return { kind, title: SANITIZER.exec(first)?.[1] ?? "", sites: siteIn(lines) };
    case "recovered-panic":
      return recoveredPanic(first, lines);
    default:
      return assertNever(kind);
  }
}

function recoveredPanic(first: string, later: readonly string[]): LogReport | null {
  // A structured log has the stack in the same line.
  const lines = [...first.replaceAll("\\t", "\t").split(/\\n|"/).slice(1), ...later];
  // Gin prints the request, the value and then the stack.
  const value = panicValueIn(first) || later[later.findIndex((it) => GO_FRAME.test(it)) - 1] || "";
  // This is how a handler asks net/http to close the connection.
  if (value.includes("net/http: abort Handler")) return null;
  // The frames above the panic are those that recovered from it.
  const stack = lines.slice(lines.findIndex((it) => /\bruntime\/panic\.go:/.test(it)) + 1);
  const title = `panic: ${value}`.slice(0, TITLE_CHARS);
  return { kind: "recovered-panic", title, sites: siteIn(stack) };
}

const GO_FRAME = /(?:\s\s|\t|^(?=\S+ \(0x))(\S+\.go:\d+)(?: \+0x\w+| \(0x\w+\))?$/;
const NATIVE_FRAME = /\s#\d+ .*? (\S+?:\d+)(?::\d+)?(?: \(|$)/;
const FUNCTION = /\s#\d+ (?:0x\w+ in )?(?!__|0x)([\w:~]+)/;
const IN_RUNTIME = new RegExp(
  [
    /(?:^\s*|go[^/]*\/src\/)(?:runtime|internal|sync|reflect|bytes|bufio|strings|strconv|slices|maps|sort|container|encoding|fmt|io|log|math|net|os|syscall|time)\//,
    /libsanitizer\/|compiler-rt\/|\/include\/c\+\+\/|\/usr\/include\/|\/sysdeps\/|\bcsu\/|\bnptl\/|\/library\/(?:core|alloc|std)\//,
  ]
    .map(({ source }) => source)
    .join("|"),
);

/** The innermost frame outside the runtime, if there is one. A name must not depend on the folder of the checkout. */
function siteIn(stack: readonly string[]): string[] {
  const own = stack.filter((it) => !IN_RUNTIME.test(it));
  const places = own.flatMap((it) => (NATIVE_FRAME.exec(it) ?? GO_FRAME.exec(it))?.[1] ?? []);
  const sites = places.length > 0 ? places : own.flatMap((it) => FUNCTION.exec(it)?.[1] ?? []);
  return sites.slice(0, 1).map((it) => it.replace(/.*\//, ""));
}

/** As in `data race at log.go:7 and store.go:14`. */
export function reportText({ sites, title }: LogReport): string {
  return sites.length === 0 ? title : `${title} at ${sites.join(" and ")}`;
}
