import type { OpType } from "../../core/history/op.ts";
import { SkippedOperations } from "../../core/history/skipped.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import type { Entry, EntrySink, SkipReason } from "./format.ts";
import type { BuildOptions } from "./history-builder.ts";
import { type KeyIn, KeySearch, keyAndValue } from "./keys.ts";
import { TimeWatch } from "./order.ts";
import type { NamedEntry } from "./processes.ts";
import { hasFraction } from "./times.ts";

/** A line of a history that is being streamed. */
export interface StreamedLine {
  readonly line: number;
  readonly arrayIndex?: number | undefined;
  readonly process: Process;
  readonly type: OpType;
  readonly f: string;
  readonly key?: Json | undefined;
  /** Undefined if a completion does not repeat it. A successful read always has one. */
  readonly value?: Json | undefined;
  readonly error?: Json | undefined;
  readonly observed?: Json | undefined;
}

export interface StreamVisitor {
  visit(line: StreamedLine): void;
  /** Whether the visitor needs no more lines. */
  readonly isEnough: boolean;
}

/** If this many entries do not reveal where the keys are, the complete history is needed. */
const MAX_BUFFERED = 1_000;

/**
 * Streams the lines of a history without storing them, in the form that `HistoryBuilder` would produce. This works for
 * most histories. If the complete history is needed, as for named processes or out-of-order lines, `isStraight` becomes
 * false and the caller must discard the result.
 */
export class StreamingPass implements EntrySink {
  readonly file: string;
  isStraight = true;
  readonly skipped = new SkippedOperations();
  readonly #visitor: StreamVisitor;
  readonly #watch = new TimeWatch();
  readonly #keySearch = new KeySearch();
  #keyIn: KeyIn | null;
  /** Entries buffered until the location of the keys is known. */
  #held: NamedEntry[] = [];
  #begin: number | bigint | null = null;

  constructor(file: string, { keyIn }: BuildOptions, visitor: StreamVisitor) {
    this.file = file;
    this.#keyIn = keyIn ?? null;
    this.#visitor = visitor;
  }

  entry(entry: Entry): void {
    if (!this.isStraight) return;
    if (!isNamed(entry)) this.isStraight = false;
    else if (this.#keyIn === null) this.#hold(entry);
    else this.#pass(entry);
  }

  skip(kind: SkipReason, line: number): void {
    this.skipped.add(kind, line);
  }

  withoutRealTime(): void {
    this.isStraight = false;
  }

  /** Whether more lines would make no difference. */
  get isEnough(): boolean {
    return !this.isStraight || this.#visitor.isEnough;
  }

  /** To be called after the last entry. */
  end(): void {
    if (this.#held.length > 0 || !this.#watch.isInOrder) this.isStraight = false;
  }

  #hold(entry: NamedEntry): void {
    const place = this.#keySearch.take(entry);
    this.#held.push(entry);
    if (place === null && !this.#keySearch.isLikely) {
      if (this.#held.length === MAX_BUFFERED) this.isStraight = false;
      return;
    }
    this.#keyIn = place ?? "value";
    for (const held of this.#held) this.#pass(held);
    this.#held = [];
  }

  #pass(entry: NamedEntry): void {
    const { arrayIndex, error, f, line, observed, process, time, type, value } = entry;
    if (process === NEMESIS) {
      this.#visitor.visit(entry);
      return;
    }
    // Only the whole history shows whether the results of writes are the values that they replaced.
    if (entry.previous !== undefined || (entry.result ?? "") !== "") this.isStraight = false;
    if (hasFraction(time)) this.isStraight = false;
    else if (time !== undefined) this.#watch.take(entry, this.#sinceBegin(time));
    if (this.#keyIn === "field") {
      if (value === undefined && type === "ok" && f === "read") this.isStraight = false;
      this.#visitor.visit(entry);
      return;
    }
    const pair = value === undefined ? null : keyAndValue(f, value);
    if (pair === null) this.isStraight = false;
    else
      this.#visitor.visit({
        line,
        arrayIndex,
        process,
        type,
        f,
        key: pair[0],
        value: pair[1],
        error,
        observed,
      });
  }

  #sinceBegin(time: number | bigint): number {
    this.#begin ??= time;
    if (typeof time === "number" && typeof this.#begin === "number") return time - this.#begin;
    return Number(BigInt(time) - BigInt(this.#begin));
  }
}

function isNamed(entry: Entry): entry is NamedEntry {
  const { process } = entry;
  return process === NEMESIS || (typeof process === "number" && process >= 0 && process % 1 === 0);
}
