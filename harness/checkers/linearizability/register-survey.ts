import { NEVER, REGISTER_KINDS, suspectRegisters } from "porcupine-ts";
import type { OpType } from "../../core/history/op.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import { isPair, type Json } from "../../core/values/json.ts";
import { Numbering } from "./numbering.ts";
import { searchRows, type Work } from "./search-rows.ts";
import { hasOtherValue } from "./translate.ts";

/** The fields of a history line that the survey reads. */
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
  /** If false, interpreting a read of null requires the full history. */
  readonly mayHoldNil: boolean;
}

export interface Survey {
  readonly operationCount: number;
  /** The number of operations that constrain the history. */
  readonly checkedCount: number;
  /** The number of keys that those operations use. */
  readonly keyCount: number;
  /** The number of keys that `linearizable` must still check in full. Null if the survey gave up. */
  readonly suspectCount: number | null;
  readonly work: Work;
}

const { cas, differs, nothing, read, write } = REGISTER_KINDS;
const NO_WORK = { configurations: 0, search: 0, tableBytes: 0, zones: 0 };
/** The value of a read that has not completed. */
const UNANSWERED = -1;
/** The full check repeats a search that the survey gave up, so the survey gets only this part of its time limit. */
const SHARE_OF_TIME = 0.25;

/**
 * A fast first pass over a register history that keeps 21 bytes per operation and proves most histories linearizable.
 * It checks ten million operations in little memory. Only invalid, ambiguous or unusual histories must be loaded in
 * full.
 */
export class RegisterSurvey {
  /** Set at the first line that the survey cannot handle. The survey then gives no result. */
  isEnough = false;
  readonly #features: RegisterHabits;
  readonly #timeoutMs: number;
  readonly #keys = new Numbering();
  readonly #values = new Numbering();
  /** The row of each process's pending operation. */
  readonly #open = new Map<Process, number>();
  #unproven: ReadonlySet<number> = new Set();
  #found: Survey | null = null;
  #lineCount = 0;
  #count = 0;
  #okCount = 0;
  #triesToRead = false;
  #hasObserved = false;
  #register = new Int32Array(4_096);
  #kind = new Uint8Array(4_096);
  #value = new Int32Array(4_096);
  #from = new Int32Array(4_096);
  #callAt = new Int32Array(4_096);
  #returnAt = new Int32Array(4_096);

  /** @param timeoutMs the time limit of the full check. */
  constructor(initial: Json, may: RegisterHabits, timeoutMs: number) {
    this.#values.numberOf(initial);
    this.#features = may;
    this.#timeoutMs = timeoutMs;
  }

  visit(line: SurveyedLine): void {
    if (this.isEnough || line.process === NEMESIS) return;
    this.#lineCount++;
    if (line.type === "invoke") this.#begin(line);
    else this.#end(line);
  }

  /** To be called after the last line. */
  finish(): Survey {
    this.#found ??= this.#check();
    return this.#found;
  }

  #check(): Survey {
    const counts = { operationCount: this.#count, ...this.#countChecked() };
    if (this.isEnough || this.#okCount === 0 || (this.#triesToRead && !this.#hasObserved))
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
    const candidates = suspectRegisters(rows);
    const zones = counts.keyCount - candidates.length;
    const { unproven, work } = searchRows(rows, candidates, SHARE_OF_TIME * this.#timeoutMs);
    this.#unproven = new Set(unproven);
    return {
      ...counts,
      suspectCount: unproven.length,
      work: { ...work, zones: zones + work.zones },
    };
  }

  /** Whether the survey could not prove this key linearizable. */
  isSuspect(key: Json | undefined): boolean {
    return this.#unproven.has(this.#keys.numberOf(key));
  }

  /** Incomplete reads are ignored, like failed operations. */
  #countChecked() {
    const isChecked = new Uint8Array(this.#keys.count);
    let checkedCount = 0;
    let keyCount = 0;
    for (let row = 0; row < this.#count; row++) {
      if (this.#value[row] === UNANSWERED) this.#kind[row] = nothing;
      if (this.#kind[row] === nothing) continue;
      checkedCount++;
      const key = this.#register[row] as number;
      if (isChecked[key] === 0) keyCount++;
      isChecked[key] = 1;
    }
    return { checkedCount, keyCount };
  }

  #begin({ f, key, process, value }: SurveyedLine): void {
    const kind = this.#kindOf(f);
    if (kind === nothing || this.#open.has(process) || (kind === cas && !isPair(value))) {
      this.isEnough = true;
      return;
    }
    const row = this.#count++;
    if (row === this.#kind.length) this.#grow();
    this.#open.set(process, row);
    this.#register[row] = this.#keys.numberOf(key);
    this.#kind[row] = kind;
    this.#triesToRead ||= kind === read;
    this.#callAt[row] = this.#lineCount;
    this.#returnAt[row] = NEVER;
    if (kind === cas && isPair(value)) {
      const [from, to] = value;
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
    // Such a value may be the argument, or the value that the write replaced.
    const isOther = (value: Json = null) =>
      value !== null && this.#values.numberOf(value) !== this.#value[row];
    if (this.#kind[row] === write && line.type !== "fail" && isOther(line.value))
      this.isEnough = true;
    if (line.type === "info") return;
    if (line.type === "ok") this.#okCount++;
    this.#hasObserved ||= line.type === "ok" && this.#kind[row] !== write;
    this.#returnAt[row] = this.#lineCount;
    if (line.type === "fail") this.#fail(row, line);
    else if (this.#kind[row] === read) {
      if (line.value === null && !this.#features.mayHoldNil) this.isEnough = true;
      this.#value[row] = this.#values.numberOf(line.value);
    }
  }

  /** The only failure that constrains the history is a cas that found a different value. */
  #fail(row: number, line: SurveyedLine): void {
    const isMismatch = this.#kind[row] === cas && hasOtherValue(line);
    if (!isMismatch) this.#kind[row] = nothing;
    else if (line.observed === undefined) {
      this.#kind[row] = differs;
      this.#value[row] = this.#from[row] as number;
    } else {
      this.#kind[row] = read;
      this.#value[row] = this.#values.numberOf(line.observed);
      // The cas found the expected value but still failed.
      if (this.#value[row] === this.#from[row]) this.isEnough = true;
    }
  }

  #kindOf(f: string): number {
    if (f === "read") return read;
    if (f === "write") return write;
    return f === "cas" && this.#features.mayCas ? cas : nothing;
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
