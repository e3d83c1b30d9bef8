import { NEMESIS } from "../../../core/ids.ts";
import type { Entry, EntrySink } from "../format.ts";
import { NO_PROCESS } from "../processes.ts";

type Time = number | bigint;

/** An operation from a file with one record per operation. */
export interface Span {
  readonly invoke: Entry;
  /** Null for a record of the nemesis, which is a single event. */
  readonly completion: Entry | null;
  readonly start: Time;
  /** Undefined if the operation never returned, or if the record does not say when. */
  readonly end: Time | undefined;
}

/** The order of events at equal times: operations that only touch are concurrent, unless one client ran both. */
const Rank = { invoke: 0, withinClient: 1, completion: 2 } as const;

interface Event {
  readonly entry: Entry;
  readonly span: Span;
  readonly time: Time;
  rank: number;
}

/** Enters each operation as an invocation and a completion, in the order of their times. */
export function enterSpans(spans: readonly Span[], sink: EntrySink): void {
  const lanes = new Map<Entry["process"], (Span | null)[]>();
  const lastStart = spans.reduce<Time>(
    (most, { start }) => (start > most ? start : most),
    -Infinity,
  );
  for (const { completion, end, start } of spans)
    if (completion?.type === "ok" && end === undefined && start < lastStart)
      sink.skip(MISSING_END, completion.line);
  for (const { entry, span, time } of eventsOf(spans)) {
    if (entry.process === NEMESIS) {
      sink.entry({ ...entry, time });
      continue;
    }
    const open = lanes.get(entry.process) ?? [];
    lanes.set(entry.process, open);
    const isInvoke = entry === span.invoke;
    const found = open.indexOf(isInvoke ? null : span);
    const lane = found === -1 ? open.length : found;
    open[lane] = isInvoke ? span : null;
    if (lane > 0 && isInvoke) sink.skip(OVERLAP, entry.line);
    const process = lane === 0 ? entry.process : `${entry.process} (${lane + 1})`;
    sink.entry({ ...entry, process, time });
  }
}

const MISSING_END = {
  what: "end of a successful operation",
  why: "the record has no end time, so the operation counts as concurrent with all later ones; record an end or a duration, or map one with --field end=NAME or --field duration=NAME",
  mayHide: true,
};

const OVERLAP = {
  what: "operation that overlaps another of the same process",
  why: "it is checked as an operation of a separate process, so only its start and end times order it",
  mayHide: false,
};

function eventsOf(spans: readonly Span[]): readonly Event[] {
  const sorted = [...spans].sort(
    (a, b) => compare(a.start, b.start) || compare(a.end ?? Infinity, b.end ?? Infinity),
  );
  const last = spans.reduce<Time>(
    (most, { start, end = start }) => (end > most ? end : most),
    -Infinity,
  );
  const shared = sharedProcesses(sorted);
  const latest = new Map<Entry["process"], Event>();
  /** A total order can keep the sequence of only one client at each instant without ordering other clients' operations. */
  const sequenced = new Map<string, Entry["process"]>();
  const events: Event[] = [];
  for (const span of sorted) {
    const { completion, end, invoke, start } = span;
    const { process } = invoke;
    const call: Event = { entry: invoke, span, time: start, rank: Rank.invoke };
    events.push(call);
    if (completion === null) continue;
    const before = latest.get(process);
    if (before !== undefined && compare(before.time, start) === 0 && !shared.has(process)) {
      const owner = sequenced.get(String(start)) ?? process;
      sequenced.set(String(start), owner);
      if (owner === process) before.rank = call.rank = Rank.withinClient;
    }
    // An info stays concurrent with everything after it, wherever its completion is.
    const time = end ?? (completion.type === "ok" ? last : start);
    const done: Event = { entry: completion, span, time, rank: Rank.completion };
    events.push(done);
    latest.set(process, done);
  }
  return events.sort((a, b) => compare(a.time, b.time) || a.rank - b.rank);
}

/** Processes with overlapping operations. Such a name is not one client: Porcupine's `ClientId` is often left at 0. */
function sharedProcesses(sorted: readonly Span[]): ReadonlySet<Entry["process"]> {
  const shared = new Set<Entry["process"]>([NO_PROCESS]);
  const ends = new Map<Entry["process"], Time>();
  for (const { completion, end, invoke, start } of sorted) {
    if (start < (ends.get(invoke.process) ?? start)) shared.add(invoke.process);
    if (completion?.type !== "info") ends.set(invoke.process, end ?? start);
  }
  return shared;
}

function compare(a: Time, b: Time): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
