import type { Symptom } from "../faults/excuses.ts";
import type { LogAnomaly } from "./log-lines.ts";

/**
 * What runtimes and servers print when they crash or an assertion fails. Words such as `ERROR`, `FATAL`, `Exception` or
 * `Traceback` are not here: correct servers log those for every lost connection.
 */
const SIGNATURES: readonly (readonly [LogAnomaly, RegExp])[] = [
  ["failed-assertion", /: Assertion [`'].*' failed\.|^Assertion failed: /], // C and C++
  ["failed-assertion", /^F\d{4,8} [\d:.]+ .*\] Check failed: /], // glog
  ["failed-assertion", /^(Exception in thread ".*" |Caused by: )?java\.lang\.AssertionError\b/],
  ["failed-assertion", /^AssertionError(?: \[ERR_ASSERTION\])?(?::|$)/], // Node.js and Python
  ["failed-assertion", /# === ASSERTION FAILED\b/], // Redis and Valkey
  ["failed-assertion", /\bInnoDB: Assertion failure\b/],
  ["failed-assertion", /^TRAP: (?:FailedAssertion|failed Assert)\(/], // PostgreSQL
  ["failed-assertion", /"msg":"Invariant failure"/], // MongoDB
  ["panic", /^(?:panic|fatal error): /], // Go
  ["panic", /(?:^|[\s"])thread '.*'(?: \(\d+\))? panicked at /], // Rust, also through a logger
  ["panic", /\bPANIC: {2}|\bwas terminated by signal 11\b/], // PostgreSQL
  ["panic", /# (?:Redis|Valkey|valkey) \S+ crashed by signal|# Guru Meditation: /],
  ["panic", /\b(?:mysqld|mariadbd) got signal 11\b/],
  ["panic", /^# A fatal error has been detected by the Java Runtime Environment/],
  ["panic", /^==\d+==ERROR: (?:Address|Memory|Thread)Sanitizer/],
];

/** Rejects almost every line with one search. */
const ANY_SIGNATURE = new RegExp(SIGNATURES.map(([, { source }]) => source).join("|"));

/** The kind of crash that the line reports, or null. */
export function crashIn(line: string): LogAnomaly | null {
  if (!ANY_SIGNATURE.test(line)) return null;
  return SIGNATURES.find(([, signature]) => signature.test(line))?.[0] ?? null;
}

/** Errors that faults and a busy machine cause. Many programs panic on them by design, and expect to be restarted. */
const ENVIRONMENT_ERROR = new RegExp(
  [
    /connection ?(?:refused|reset|closed|aborted|lost|terminated)|broken ?pipe|closed network connection/,
    /no route to host|unreachable(?<=(?:network|host)(?: is)? ?unreachable)|no such host/,
    /timed ?out|i\/o timeout|deadline exceeded|context canceled|(?:unexpected ?|: )EOF\b/,
    /no space left|input\/output error|read-only file system|too many open files/,
    /out of memory|cannot allocate memory|address (?:already )?in use|resource temporarily unavailable/,
    /\bE(?:CONNREFUSED|CONNRESET|PIPE|TIMEDOUT|HOSTUNREACH|NETUNREACH|NOSPC|IO|MFILE|NOMEM|ADDRINUSE)\b/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);

/** The network, disk or memory error that the text names, or null. */
export function environmentErrorIn(text: string): string | null {
  return ENVIRONMENT_ERROR.exec(text)?.[0].replace(/^: /, "") ?? null;
}

/** `invalid memory address` is a nil pointer. The time field of a log line is not about clocks. */
const SYMPTOMS: readonly (readonly [Symptom, RegExp])[] = [
  [
    "memory",
    /memory(?! address)|alloc|\bOOM|\bkilled\b|SIGKILL|SIGBUS|signal 9\b|mmap|create.*thread/i,
  ],
  [
    "clock",
    /clock|SystemTime|\btime(?!=|stamp=|(?:stamp)?":)|duration|\blease|expir|skew|drift|backward|monotonic|\bfuture\b/i,
  ],
  [
    "stall",
    /\bslow|\bstall|stuck|\bhung\b|watchdog|too long|\btook\b|deadline|semaphore wait|latency|f(?:data)?sync/i,
  ],
];

/** What the text of a logged crash is about. */
export function symptomsIn(text: string): readonly Symptom[] {
  return ["crash", ...SYMPTOMS.flatMap(([symptom, words]) => (words.test(text) ? symptom : []))];
}
