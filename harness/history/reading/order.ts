import { NEMESIS, NS_PER_MS, type Process, type TimeNs } from "../../core/ids.ts";
import type { SetAsideTally } from "../../core/set-aside.ts";
import type { NamedEntry } from "./processes.ts";

export interface TimedEntry {
  readonly entry: NamedEntry;
  readonly time: TimeNs;
}

/**
 * Clocks are read a moment before a line is written, so times jitter against lines: by microseconds in Jepsen's own files. What
 * is less than both of these is jitter: so many nanoseconds, and such a share of the whole time.
 */
const JITTER_NS = NS_PER_MS;
const JITTER_SHARE = 0.01;

/** Whether lines stand in the order of their times, but for jitter. */
export function isInOrderOfTime(entries: readonly NamedEntry[], times: readonly TimeNs[]): boolean {
  const watch = new TimeWatch();
  entries.forEach((entry, at) => {
    if (entry.process !== NEMESIS) watch.take(entry, times[at] as TimeNs);
  });
  return watch.isInOrder;
}

/**
 * Puts entries whose lines were written later than things happened, such as both lines of an operation at its end, in the order
 * of their times, and tells that. Times that go back within one process are not believed: then the order of lines stays, and that
 * is told.
 */
export function inOrderOfTime(
  lines: readonly NamedEntry[],
  times: readonly TimeNs[],
  tally: SetAsideTally,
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
  what: "place of a line",
  why: "an earlier line tells of something later, so the times are judged and not the order of lines",
  mayHide: false,
};

const TIME = {
  what: "time of a line",
  why: "times go back within one process, so the order of lines is judged and not the times",
  mayHide: false,
};

/** Looks at the lines of clients as they come, and tells whether their order is that of their times. */
export class TimeWatch {
  /** How many lines tell of something earlier than a line before them. */
  lateCount = 0;
  #worst = 0;
  #earliest = Number.POSITIVE_INFINITY;
  #latest = Number.NEGATIVE_INFINITY;
  #caller: Process | null = null;
  /** Whether the two lines of every operation stand together: then only times can say what ran side by side. */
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

/** At one moment, what begins comes before what ends: they may have overlapped. */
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
