import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { LOG_LIMIT_BYTES, limitLog } from "../../cluster/common/log-limit.ts";
import { startsCrash } from "../../core/history/crash-cause.ts";
import { quotedCrash } from "../../core/history/crash-report.ts";

const LINES = 32;
const LINE_CHARS = 2_000;
/** Go can print the stacks of all goroutines after a crash. */
const STDERR_TAIL_BYTES = 1024 * 1024;
const CRASH_LINES = 6;
/** One stack trace of a JVM would fill all lines and hide its cause, so only its first frames are kept. */
const LONG_JAVA_TRACE = /((?:^\tat .*\n){2})(?:\tat .*\n)+/gm;
/** How often to check the log size. A node that writes at full speed can fill a disk within minutes. */
const SIZE_CHECK_INTERVAL_MS = 100;

interface Excerpt {
  /** The start of a crash report that `lines` lacks. */
  readonly crash: readonly string[];
  readonly lines: readonly string[];
}

/** The last lines that one incarnation of a node printed, for the error message if it exits. */
export class LastOutput {
  /** The node writes stderr directly to this file, so nothing is lost if the controller crashes. */
  readonly stderrFd: number;
  readonly #stderrFile: string;
  readonly #startByte: number;
  readonly #timer: NodeJS.Timeout;
  readonly #stdout: string[] = [];
  #next = 0;
  #stderr: Excerpt | null = null;

  constructor(stderrFile: string) {
    this.stderrFd = openSync(stderrFile, "a+");
    this.#stderrFile = stderrFile;
    this.#startByte = fstatSync(this.stderrFd).size;
    this.#timer = setInterval(() => this.#limitStderr(), SIZE_CHECK_INTERVAL_MS).unref();
  }

  addStdoutLine(line: string): void {
    this.#stdout[this.#next] = line.slice(0, LINE_CHARS);
    this.#next = (this.#next + 1) % LINES;
  }

  text(): string {
    const stdout = [...this.#stdout.slice(this.#next), ...this.#stdout.slice(0, this.#next)];
    const { crash, lines } = this.#excerpt();
    return [...crash, ...titled("stdout", stdout), ...titled("stderr", lines)].join("\n");
  }

  /** Only the lines in the file, to which a server writes both stdout and stderr. */
  log(): string {
    const { crash, lines } = this.#excerpt();
    return [...crash, ...titled("output", lines)].join("\n");
  }

  /** Closes the file. The text remains available. */
  close(): void {
    if (this.#stderr) return;
    clearInterval(this.#timer);
    this.#limitStderr();
    this.#stderr = this.#excerpt();
    closeSync(this.stderrFd);
  }

  #limitStderr(): void {
    if (fstatSync(this.stderrFd).size <= LOG_LIMIT_BYTES) return;
    try {
      limitLog(this.#stderrFile);
    } catch {
      // The folder is gone or the disk is full. The history writer reports both.
    }
  }

  #excerpt(): Excerpt {
    if (this.#stderr) return this.#stderr;
    const endByte = fstatSync(this.stderrFd).size;
    // A truncated log can be shorter than it was when this incarnation started.
    const fromByte = Math.max(Math.min(this.#startByte, endByte), endByte - STDERR_TAIL_BYTES);
    const bytes = Buffer.alloc(endByte - fromByte);
    readSync(this.stderrFd, bytes, 0, bytes.length, fromByte);
    const lines = bytes
      .toString("utf8")
      .replace(LONG_JAVA_TRACE, "$1\t...\n")
      .split("\n")
      .filter(Boolean)
      .map((line) => line.slice(0, LINE_CHARS));
    const shown = [...earlierCrashIn(lines), ...lines.slice(-LINES)];
    return { crash: quotedCrash(lines, shown), lines: shown };
  }
}

/** The start of a crash report that is longer than the last lines. */
function earlierCrashIn(lines: readonly string[]): readonly string[] {
  const at = lines.findLastIndex(startsCrash);
  const cut = lines.length - LINES;
  return at < 0 || at >= cut ? [] : [...lines.slice(at, Math.min(at + CRASH_LINES, cut)), "[...]"];
}

function titled(title: string, lines: readonly string[]): readonly string[] {
  if (lines.length === 0) return [`Its ${title} was empty.`];
  return [`Its last lines of ${title}:`, ...counted(lines).map((line) => `    ${line}`)];
}

/** Collapses consecutive identical lines into one line with a count. */
function counted(lines: readonly string[]): readonly string[] {
  const starts = lines.flatMap((line, at) => (line === lines[at - 1] ? [] : [at]));
  return starts.map((start, i) => {
    const times = (starts[i + 1] ?? lines.length) - start;
    return times === 1 ? `${lines[start]}` : `${lines[start]}  (${times} times)`;
  });
}
