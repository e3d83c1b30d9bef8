import type { ClusterSetup } from "../../cluster/driver.ts";
import {
  type LogAnomaly,
  type LogFeed,
  logPattern,
  templateOf,
} from "../../core/history/log-lines.ts";
import { crashIn } from "../../core/history/log-signatures.ts";
import type { HarnessNote } from "../../core/history/notes.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { AssertionWatch } from "../assertions/assertion-watch.ts";
import type { Case } from "../case.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import type { LogObserver, LogsRead } from "../runner/watch.ts";
import { TimedLinesWriter } from "./timed-lines.ts";

type LogNote = Extract<HarnessNote, { note: "log" }>;

const LINE_CHARS = 400;
/** The message of a panic often follows on the next lines, which can arrive a moment later. */
const FOLLOWING_LINES = 3;
const FOLLOWING_MS = 30;
/** A node in a crash loop repeats itself. These limits apply to each node. */
const MAX_PER_TEMPLATE = 3;
const MAX_TEMPLATES = 20;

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
  /** The matches that wait for their following lines, or for the run to begin. */
  #pending: (LogNote & { readonly following: string[] })[] = [];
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
    for (const { following, node: own } of this.#pending)
      if (own === node && following.length < FOLLOWING_LINES) following.push(line);
    const pattern = this.#failing.find((it) => it.test(whole));
    const anomaly = pattern ? "log-pattern" : this.#findsCrashes ? crashIn(whole) : null;
    if (anomaly === null || this.#ignored.some((it) => it.test(whole))) return;
    if (this.#isRepeated(node, anomaly, line)) return;
    const isLate = this.#phase === "stopped";
    const note = { note: "log", node, anomaly, line, following: [] as string[] } as const;
    const match = {
      ...note,
      ...(pattern && { pattern: String(pattern) }),
      ...(isLate && { isLate }),
    };
    this.#pending.push(match);
    if (!isLate) void sleep(this.#clock, FOLLOWING_MS).then(() => this.#recordPending(match));
  }

  #isRepeated(node: NodeId, anomaly: LogAnomaly, line: string): boolean {
    const key = `${node} ${anomaly}`;
    const counts = this.#counts.get(key) ?? new Map<string, number>();
    this.#counts.set(key, counts);
    const template = templateOf(line);
    const count = counts.get(template) ?? 0;
    if (count >= MAX_PER_TEMPLATE || (count === 0 && counts.size >= MAX_TEMPLATES)) return true;
    counts.set(template, count + 1);
    return false;
  }

  /** @param only Default: all pending matches. */
  #recordPending(only?: LogNote): void {
    const record = this.#record;
    if (record === null) return;
    if (only) this.#feed.flush?.();
    const due = this.#pending.filter((it) => only === undefined || it === only);
    this.#pending = this.#pending.filter((it) => !due.includes(it));
    for (const note of due) record(note);
  }
}
