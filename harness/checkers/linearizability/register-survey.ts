import { NEVER, REGISTER_KINDS, suspectRegisters } from "porcupine-ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import type { Json } from "../../core/json.ts";
import type { OpType } from "../../core/op.ts";
import { Numbering } from "./numbering.ts";
import { searchRows, type Work } from "./search-rows.ts";
import { hasOtherValue } from "./translate.ts";

/** What a survey looks at of a line. */
export interface SurveyedLine {
  readonly process: Process;
  readonly type: OpType;
  readonly f: string;
  readonly key?: Json | undefined;
  readonly value?: Json | undefined;
  readonly error?: Json | undefined;
  readonly observed?: Json | undefined;
}

export interface RegisterHabits {
  readonly mayCas: boolean;
  /** Otherwise it takes the whole history to know what a read of null means. */
  readonly mayHoldNil: boolean;
}

export interface Survey {
  readonly operationCount: number;
  /** Those that say something. */
  readonly judgedCount: number;
  /** Keys that these are about. */
  readonly keyCount: number;
  /** How many of them are not linearizable beyond doubt: `linearizable` tells whether they are. Null: nothing is known of any. */
  readonly suspectCount: number | null;
  /** What it took to know that. */
  readonly work: Work;
}

const { cas, differs, nothing, read, write } = REGISTER_KINDS;
const NO_WORK = { configurations: 0, search: 0, tableBytes: 0, zones: 0 };
/** Stands where a read has no answer yet. */
const UNANSWERED = -1;

/**
 * Goes through the lines of a register history once, keeps 21 bytes of each operation, and tells whether it is linearizable
 * beyond doubt: most histories are. So files of ten million operations are judged in little memory, and only what is wrong,
 * ambiguous or strange needs the history itself.
 */
export class RegisterSurvey {
  /** From the first line on that does not fit: the survey says nothing then. */
  isEnough = false;
  readonly #may: RegisterHabits;
  readonly #keys = new Numbering();
  readonly #values = new Numbering();
  /** The rows of what has not ended, by process. */
  readonly #open = new Map<Process, number>();
  #suspects: ReadonlySet<number> = new Set();
  #found: Survey | null = null;
  #lineCount = 0;
  #count = 0;
  #okCount = 0;
  #register = new Int32Array(4_096);
  #kind = new Uint8Array(4_096);
  #value = new Int32Array(4_096);
  #from = new Int32Array(4_096);
  #callAt = new Int32Array(4_096);
  #returnAt = new Int32Array(4_096);

  constructor(initial: Json, may: RegisterHabits) {
    this.#values.numberOf(initial);
    this.#may = may;
  }

  visit(line: SurveyedLine): void {
    if (this.isEnough || line.process === NEMESIS) return;
    this.#lineCount++;
    if (line.type === "invoke") this.#begin(line);
    else this.#end(line);
  }

  /** To be called after the last line. */
  finish(): Survey {
    this.#found ??= this.#judge();
    return this.#found;
  }

  #judge(): Survey {
    const counts = { operationCount: this.#count, ...this.#countJudged() };
    if (this.isEnough || this.#okCount === 0)
      return { ...counts, suspectCount: null, work: NO_WORK };
    const rows = {
      count: this.#count,
      registerCount: this.#keys.count,
      valueCount: this.#values.count,
      register: this.#register,
      kind: this.#kind,
      value: this.#value,
      from: this.#from,
      callAt: this.#callAt,
      returnAt: this.#returnAt,
    };
    const suspects = suspectRegisters(rows);
    const zones = counts.keyCount - suspects.length;
    const { unproven, work } = searchRows(rows, suspects);
    this.#suspects = new Set(unproven);
    return {
      ...counts,
      suspectCount: unproven.length,
      work: { ...work, zones: zones + work.zones },
    };
  }

  /** Whether this is one of those keys. */
  isSuspect(key: Json | undefined): boolean {
    return this.#suspects.has(this.#keys.numberOf(key));
  }

  /** Reads without an answer say nothing, as what failed. */
  #countJudged() {
    const isJudged = new Uint8Array(this.#keys.count);
    let judgedCount = 0;
    let keyCount = 0;
    for (let row = 0; row < this.#count; row++) {
      if (this.#value[row] === UNANSWERED) this.#kind[row] = nothing;
      if (this.#kind[row] === nothing) continue;
      judgedCount++;
      const key = this.#register[row] as number;
      if (isJudged[key] === 0) keyCount++;
      isJudged[key] = 1;
    }
    return { judgedCount, keyCount };
  }

  #begin({ f, key, process, value }: SurveyedLine): void {
    const kind = this.#kindOf(f);
    const isPair = Array.isArray(value) && value.length === 2;
    if (kind === nothing || this.#open.has(process) || (kind === cas && !isPair)) {
      this.isEnough = true;
      return;
    }
    const row = this.#count++;
    if (row === this.#kind.length) this.#grow();
    this.#open.set(process, row);
    this.#register[row] = this.#keys.numberOf(key);
    this.#kind[row] = kind;
    this.#callAt[row] = this.#lineCount;
    this.#returnAt[row] = NEVER;
    if (kind === cas) {
      const [from, to] = value as unknown as readonly [Json, Json];
      this.#from[row] = this.#values.numberOf(from);
      this.#value[row] = this.#values.numberOf(to);
    } else this.#value[row] = kind === read ? UNANSWERED : this.#values.numberOf(value);
  }

  #end(line: SurveyedLine): void {
    const row = this.#open.get(line.process);
    if (row === undefined || this.#kind[row] !== this.#kindOf(line.f)) {
      this.isEnough = true;
      return;
    }
    this.#open.delete(line.process);
    if (line.type === "info") return;
    if (line.type === "ok") this.#okCount++;
    this.#returnAt[row] = this.#lineCount;
    if (line.type === "fail") this.#fail(row, line);
    else if (this.#kind[row] === read) {
      if (line.value === null && !this.#may.mayHoldNil) this.isEnough = true;
      this.#value[row] = this.#values.numberOf(line.value);
    }
  }

  /** Only a cas that found another value says something. */
  #fail(row: number, line: SurveyedLine): void {
    const isAnswer = this.#kind[row] === cas && hasOtherValue(line);
    if (!isAnswer) this.#kind[row] = nothing;
    else if (line.observed === undefined) {
      this.#kind[row] = differs;
      this.#value[row] = this.#from[row] as number;
    } else {
      this.#kind[row] = read;
      this.#value[row] = this.#values.numberOf(line.observed);
      // It found what it asked for, and failed nevertheless.
      if (this.#value[row] === this.#from[row]) this.isEnough = true;
    }
  }

  #kindOf(f: string): number {
    if (f === "read") return read;
    if (f === "write") return write;
    return f === "cas" && this.#may.mayCas ? cas : nothing;
  }

  #grow(): void {
    const larger = (old: Int32Array) => {
      const grown = new Int32Array(2 * old.length);
      grown.set(old);
      return grown;
    };
    const kind = new Uint8Array(2 * this.#kind.length);
    kind.set(this.#kind);
    this.#kind = kind;
    this.#register = larger(this.#register);
    this.#value = larger(this.#value);
    this.#from = larger(this.#from);
    this.#callAt = larger(this.#callAt);
    this.#returnAt = larger(this.#returnAt);
  }
}
