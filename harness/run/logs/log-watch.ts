import type { ClusterSetup } from "../../cluster/driver.ts";
import {
  type LogAnomaly,
  type LogFeed,
  logPattern,
  templateOf,
} from "../../core/history/log-lines.ts";
import {
  isWholeReport,
  type LogReport,
  type ReportKind,
  reportOf,
  reportStartedBy,
} from "../../core/history/log-reports.ts";
import { crashIn } from "../../core/history/log-signatures.ts";
import type { HarnessNote } from "../../core/history/notes.ts";
import { type NodeId, NS_PER_S } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { AssertionWatch } from "../assertions/assertion-watch.ts";
import type { Case } from "../case.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import type { LogObserver, LogsRead } from "../runner/watch.ts";
import { TimedLinesWriter } from "./timed-lines.ts";

type LogNote = Extract<HarnessNote, { note: "log" }>;

/** A match that waits for its following lines, or for the run to begin. */
interface Match {
  readonly note: LogNote;
  /** Null unless the line starts a report. */
  readonly kind: ReportKind | null;
  /** The uncut lines of the report so far. */
  readonly lines: string[];
}

const LINE_CHARS = 400;
/** The message of a panic often follows on the next lines, which can arrive a moment later. */
const FOLLOWING_LINES = 3;
const FOLLOWING_MS = 30;
/** A sanitizer looks up symbols between its first line and its stacks. */
const SANITIZER_MS = 3_000;
/** A node in a crash loop repeats itself. These limits apply to each node. */
const MAX_PER_TEMPLATE = 3;
const MAX_TEMPLATES = 20;
/** A fault may explain the first reports of a node that keeps running, but not those that outlast the fault. */
const REPEAT_NS = NS_PER_S;

/** Finds panics, failed assertions and the user's patterns in node logs, and notes them in the history. */
export class LogWatch implements LogObserver {
  /** Reads the SDKs' output during the same time. Undefined for built-in nodes, and with `--no-invariants`. */
  readonly assertions: AssertionWatch | undefined;
  readonly #feed: LogFeed;
  readonly #clock: Clock;
  readonly #failing: readonly RegExp[];
  readonly #ignored: readonly RegExp[];
  /** A built-in node reports its failed assertions by exiting. */
  readonly #findsCrashes: boolean;
  readonly #timed: TimedLinesWriter | null;
  readonly #counts = new Map<string, Map<string, number>>();
  readonly #notedAtNs = new Map<string, number>();
  #pending: Match[] = [];
  #record: ((note: HarnessNote) => void) | null = null;
  #phase: "running" | "stopping" | "stopped" = "running";
  #lines = 0;

  /** @param folder the run folder, in which the lines of servers are kept for the timeline. Default: none. */
  constructor(
    feed: LogFeed,
    clock: Clock,
    { plan, system }: Case,
    folder?: RunFolder,
    onSdkOutput?: ClusterSetup["onSdkOutput"],
  ) {
    this.#feed = feed;
    this.#clock = clock;
    this.#failing = (plan.failOnLog ?? []).map(logPattern);
    this.#ignored = (plan.ignoreLog ?? []).map(logPattern);
    this.#findsCrashes = !traitsOf(system).asserts;
    if (this.#findsCrashes && !plan.ignoresInvariants)
      this.assertions = new AssertionWatch(clock, folder, onSdkOutput);
    // The notes of built-in nodes have their own timestamps.
    this.#timed = folder && this.#findsCrashes ? new TimedLinesWriter(folder, feed, clock) : null;
    if (this.#findsCrashes || this.#failing.length > 0)
      feed.onLine((node, line) => this.#onLine(node, line));
  }

  begin(record: (note: HarnessNote) => void): void {
    this.#feed.flush?.();
    this.#timed?.begin();
    this.assertions?.begin(record);
    this.#record = record;
    this.#recordPending();
  }

  /** Nodes that are stopped one by one log errors that mean nothing. */
  stop(): void {
    this.#feed.flush?.();
    this.#recordPending();
    this.#timed?.stop();
    this.assertions?.stop();
    this.#phase = "stopping";
  }

  close(): LogsRead {
    this.#phase = "stopped";
    const skippedBytes = this.#feed.close?.() ?? 0;
    this.#recordPending();
    this.assertions?.close();
    const isRelevant = this.#failing.length > 0 || (this.#findsCrashes && skippedBytes > 0);
    return isRelevant ? { logs: { lines: this.#lines, skippedBytes } } : {};
  }

  /** Writes the lines for the timeline. Call this outside the simulation, whose file system is not real. */
  save(): void {
    this.#timed?.save();
  }

  #onLine(node: NodeId, whole: string): void {
    if (this.#phase === "stopping") return;
    this.#lines++;
    const line = whole.slice(0, LINE_CHARS);
    const started = this.#findsCrashes ? reportStartedBy(whole) : null;
    this.#addToMatches(node, whole, started !== null);
    const pattern = this.#failing.find((it) => it.test(whole));
    const crash = started ? "panic" : this.#findsCrashes ? crashIn(whole) : null;
    const anomaly = pattern ? "log-pattern" : crash;
    if (anomaly === null || this.#ignored.some((it) => it.test(whole))) return;
    const kind = pattern ? null : started;
    if (kind === null && this.#isRepeated(node, anomaly, templateOf(line))) return;
    const isLate = this.#phase === "stopped";
    const note: LogNote = {
      note: "log",
      node,
      anomaly,
      line,
      following: [],
      ...(pattern && { pattern: String(pattern) }),
      ...(isLate && { isLate }),
    };
    const match = { note, kind, lines: [whole] };
    this.#pending.push(match);
    if (!isLate) void this.#recordSoon(match);
  }

  #addToMatches(node: NodeId, whole: string, startsReport: boolean): void {
    const own = this.#pending.filter(({ note }) => note.node === node);
    for (const { following } of own.map(({ note }) => note))
      if (following.length < FOLLOWING_LINES) following.push(whole.slice(0, LINE_CHARS));
    const last = own.findLast(({ kind }) => kind !== null);
    if (last && !startsReport && !isWholeReport(last.lines)) last.lines.push(whole);
  }

  async #recordSoon(match: Match): Promise<void> {
    const isSlow = match.kind === "data-race" || match.kind === "sanitizer";
    for (let waitedMs = 0; waitedMs < SANITIZER_MS; waitedMs += FOLLOWING_MS) {
      await sleep(this.#clock, FOLLOWING_MS);
      if (!isSlow || isWholeReport(match.lines) || !this.#pending.includes(match)) break;
    }
    this.#recordPending(match);
  }

  #isRepeated(node: NodeId, kind: LogAnomaly | ReportKind, template: string): boolean {
    const key = `${node} ${kind}`;
    const counts = this.#counts.get(key) ?? new Map<string, number>();
    this.#counts.set(key, counts);
    const count = counts.get(template) ?? 0;
    if (count >= MAX_PER_TEMPLATE || (count === 0 && counts.size >= MAX_TEMPLATES)) return true;
    counts.set(template, count + 1);
    return false;
  }

  /** @param only Default: all pending matches. */
  #recordPending(only?: Match): void {
    const record = this.#record;
    if (record === null) return;
    if (only) this.#feed.flush?.();
    const due = this.#pending.filter((it) => only === undefined || it === only);
    this.#pending = this.#pending.filter((it) => !due.includes(it));
    for (const { kind, lines, note } of due) {
      const report = kind && reportOf(kind, lines);
      if (kind === null) record(note);
      else if (report && this.#isWorthNoting(note.node, report)) record({ ...note, report });
    }
  }

  #isWorthNoting(node: NodeId, { kind, sites, title }: LogReport): boolean {
    const template = `${templateOf(title)} ${sites}`;
    const [key, now] = [`${node} ${template}`, this.#clock.now()];
    const mayRepeat = kind === "recovered-panic" || kind === "undefined-behavior";
    const isDue = mayRepeat && now - (this.#notedAtNs.get(key) ?? now) >= REPEAT_NS;
    if (this.#isRepeated(node, kind, template) && !isDue) return false;
    this.#notedAtNs.set(key, now);
    return true;
  }
}
