import type { SkippedOperations } from "../../core/history/skipped.ts";
import { NEMESIS, NS_PER_MS, type Process, type TimeNs } from "../../core/ids.ts";
import type { NamedEntry } from "./processes.ts";

export interface TimedEntry {
  readonly entry: NamedEntry;
  readonly time: TimeNs;
}

/**
 * A clock is read shortly before its line is written, so times can be slightly out of order (by microseconds in
 * Jepsen's files). A difference counts as jitter if it is below both this duration and this fraction of the history's
 * duration.
 */
const JITTER_NS = NS_PER_MS;
const JITTER_SHARE = 0.01;

/** Whether the lines are in time order, ignoring jitter. */
export function isInOrderOfTime(entries: readonly NamedEntry[], times: readonly TimeNs[]): boolean {
  const watch = new TimeWatch();
  entries.forEach((entry, at) => {
    if (entry.process !== NEMESIS) watch.take(entry, times[at] as TimeNs);
  });
  return watch.isInOrder;
}

/**
 * Sorts entries by time, for files that are written out of order, such as both lines of an operation at its completion.
 * If time goes backward within a process, the times are unreliable and the line order is kept. Either case is reported.
 */
export function inOrderOfTime(
  lines: readonly NamedEntry[],
  times: readonly TimeNs[],
  tally: SkippedOperations,
): readonly TimedEntry[] {
  const entries = lines.map((entry, at) => ({ entry, time: times[at] as TimeNs }));
  const watch = new TimeWatch();
  const late = entries.filter(
    ({ entry, time }) => entry.process !== NEMESIS && watch.take(entry, time),
  );
  const kind = goesBackWithinProcess(entries) ? TIME : PLACE;
  for (const { entry } of late) tally.add(kind, entry.line);
  return kind === TIME ? entries : sortedByTime(entries);
}

const PLACE = {
  what: "position of a line",
  why: "an earlier line has a later time, so operations are ordered by time instead of by line",
  mayHide: false,
};

const TIME = {
  what: "time of a line",
  why: "time goes backward within a process, so operations are ordered by line instead of by time",
  mayHide: false,
};

/** Tracks whether a stream of client lines is in time order. */
export class TimeWatch {
  /** The number of lines with an earlier time than a previous line. */
  lateCount = 0;
  #worst = 0;
  #earliest = Number.POSITIVE_INFINITY;
  #latest = Number.NEGATIVE_INFINITY;
  #caller: Process | null = null;
  /** Whether each operation's two lines are adjacent. Then only the times show concurrency. */
  #isInPairs = true;

  /** @returns whether this line is late. */
  take({ process, type }: Pick<NamedEntry, "process" | "type">, time: TimeNs): boolean {
    if (type !== "invoke" && process !== this.#caller) this.#isInPairs = false;
    this.#caller = process;
    if (time < this.#earliest) this.#earliest = time;
    if (time >= this.#latest) {
      this.#latest = time;
      return false;
    }
    this.lateCount++;
    this.#worst = Math.max(this.#worst, this.#latest - time);
    return true;
  }

  get isInOrder(): boolean {
    if (this.lateCount === 0) return true;
    const span = this.#latest - this.#earliest;
    return !this.#isInPairs && this.#worst < JITTER_NS && this.#worst < JITTER_SHARE * span;
  }
}

function goesBackWithinProcess(entries: readonly TimedEntry[]): boolean {
  const latest = new Map<Process, TimeNs>();
  return entries.some(({ entry: { process }, time }) => {
    const before = latest.get(process) ?? time;
    latest.set(process, time);
    return process !== NEMESIS && time < before;
  });
}

/** At equal times, invocations come before completions, because the operations may have overlapped. */
function sortedByTime(entries: readonly TimedEntry[]): readonly TimedEntry[] {
  const waiting = [...entries].sort((a, b) => a.time - b.time);
  const sorted: TimedEntry[] = [];
  for (let begin = 0, end = 0; begin < waiting.length; begin = end) {
    while (waiting[end]?.time === waiting[begin]?.time) end++;
    const moment = waiting.slice(begin, end);
    const begun = new Set<Process>();
    const isFirstCall = ({ entry: { process, type } }: TimedEntry) => {
      const isFirst = type === "invoke" && !begun.has(process);
      begun.add(process);
      return isFirst;
    };
    const calls = new Set(moment.filter(isFirstCall));
    sorted.push(...calls, ...moment.filter((each) => !calls.has(each)));
  }
  return sorted;
}
