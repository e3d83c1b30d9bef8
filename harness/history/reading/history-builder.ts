import { requireHeap } from "../../core/heap.ts";
import { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { SkippedOperations } from "../../core/history/skipped.ts";
import { NEMESIS, type Process, type TimeNs } from "../../core/ids.ts";
import type { Entry, EntrySink, Names, SkipReason } from "./format.ts";
import { withoutHelperSteps } from "./helper-steps.ts";
import { findKeys, type KeyIn } from "./keys.ts";
import { withMissingInvocations } from "./missing-invocations.ts";
import { translateOldError, translateOldIncident } from "./old-errors.ts";
import { inOrderOfTime, isInOrderOfTime } from "./order.ts";
import { PlainLines } from "./plain-lines.ts";
import { type NamedEntry, nameProcesses } from "./processes.ts";
import { relativeTimes } from "./times.ts";

export interface BuildOptions extends Names {
  /** Where the keys are. Default: detected from the values. */
  readonly keyIn?: KeyIn | undefined;
}

const HEAP_CHECK_INTERVAL = 256;
/** The heap that a line still needs: to grow the array of values, or to turn an entry into an operation. */
const PLAIN_HEAP_BYTES = 12;
const ENTRY_HEAP_BYTES = 200;
const LEAST_FREE_BYTES = 2 ** 20;

/** Builds a history from parsed entries. All format-independent processing happens here. */
export class HistoryBuilder implements EntrySink {
  readonly file: string;
  readonly #options: BuildOptions;
  /** Holds the entries for as long as they need no processing. After that, `#entries` holds all of them. */
  #plain: PlainLines | null;
  #entries: Entry[] = [];
  readonly #tally = new SkippedOperations();
  #hasRealTime = true;
  #count = 0;

  constructor(file: string, options: BuildOptions = {}) {
    this.file = file;
    this.#options = options;
    this.#plain = new PlainLines(options.keyIn);
  }

  entry(read: Entry): void {
    const error = read.error && translateOldError(read.error);
    const isIncident = read.process === NEMESIS && read.f === "incident";
    const value = isIncident ? translateOldIncident(read.value) : read.value;
    const entry = error === read.error && !isIncident ? read : { ...read, error, value };
    if (++this.#count % HEAP_CHECK_INTERVAL === 0) this.#requireHeap();
    if (this.#plain?.take(entry)) return;
    this.#leaveColumns();
    this.#entries.push(entry);
  }

  skip(kind: SkipReason, line: number): void {
    this.#tally.add(kind, line);
  }

  withoutRealTime(): void {
    this.#hasRealTime = false;
  }

  /** @throws UsageError if the location of the keys is ambiguous. */
  build(): History {
    if (this.#plain?.isComplete) {
      const facts = { file: this.file, hasTimes: true, hasRealTime: this.#hasRealTime };
      return new History(this.#plain.lines, { ...facts, setAside: this.#tally.all });
    }
    this.#leaveColumns();
    const ofClients = withoutHelperSteps(this.#entries, this.#tally);
    const named = nameProcesses(ofClients, this.file, this.#tally);
    const { paired, hasRealTime: hasStarts } = withMissingInvocations(named, this.#tally);
    const hasRealTime = this.#hasRealTime && hasStarts;
    const keyed = findKeys(paired, this.file, this.#options.keyIn);
    const { hasTimes, times } = relativeTimes(keyed);
    const invoked = new Map<Process, Op>();
    const ops: Op[] = [];
    const add = (entry: NamedEntry, time: TimeNs) => {
      const op = opOf(entry, ops.length, time, invoked.get(entry.process));
      if (op.type === "invoke") invoked.set(op.process, op);
      ops.push(op);
    };
    if (!hasTimes || isInOrderOfTime(keyed, times))
      for (let at = 0; at < keyed.length; at++) add(keyed[at] as NamedEntry, times[at] as TimeNs);
    else for (const { entry, time } of inOrderOfTime(keyed, times, this.#tally)) add(entry, time);
    const resultField = this.#entries.find(
      (it) => it.resultField && it.result !== null,
    )?.resultField;
    return new History(ops, {
      file: this.file,
      hasTimes,
      hasRealTime,
      setAside: this.#tally.all,
      ...(resultField && { resultField }),
    });
  }

  #leaveColumns(): void {
    const plain = this.#plain;
    if (plain === null) return;
    this.#plain = null;
    this.#requireHeap();
    this.#entries = plain.entries();
  }

  #requireHeap(): void {
    const bytes = this.#count * (this.#plain === null ? ENTRY_HEAP_BYTES : PLAIN_HEAP_BYTES);
    requireHeap(
      Math.max(bytes, LEAST_FREE_BYTES),
      `Reading ${this.file} beyond its first ${this.#count} entries`,
    );
  }
}

/** A completion without a value inherits the value of its invocation. */
function opOf(entry: NamedEntry, index: number, time: TimeNs, invoked: Op | undefined): Op {
  const { error, f, line, node, observed, process, type } = entry;
  const lacksValue = entry.value === undefined;
  const value = lacksValue ? invoked?.value : entry.value;
  const key = entry.key === undefined && lacksValue ? invoked?.key : entry.key;
  return {
    index,
    time,
    process,
    type,
    f,
    ...(key !== undefined && { key }),
    value: value ?? null,
    ...(node !== undefined && { node }),
    ...(error !== undefined && { error }),
    ...(observed !== undefined && { observed }),
    ...(entry.result !== undefined && { result: entry.result }),
    ...(entry.previous !== undefined && { previous: entry.previous }),
    ...(entry.final && { final: true }),
    ...(entry.seekToBeginning && { seekToBeginning: true }),
    ...(entry.rebalanceLog !== undefined && { rebalanceLog: entry.rebalanceLog }),
    ...(line !== index + 1 && { line }),
    ...(entry.arrayIndex !== undefined && { arrayIndex: entry.arrayIndex }),
  };
}
