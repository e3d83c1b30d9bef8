import { KIND } from "../table.ts";
import type { Instruction } from "./instructions/instruction.ts";
import { indexAt, type Range } from "./lookup.ts";

/** `library`: a standard library or generated code, which gets no sites. */
export type Origin = "own" | "dependency" | "library";

export interface SourceLine {
  readonly file: string;
  readonly line: number;
  readonly function: string;
  readonly isOwn: boolean;
}

/** The instructions from `start` to the next span, as the compiler describes them. */
export interface Span {
  readonly start: number;
  /** For inlined code of a standard library, the line that calls it. Null in code that gets no sites. */
  readonly source: SourceLine | null;
  /** `always`: even if the previous span has the same line. `never`: the line is only a guess. */
  readonly startsLine: "always" | "if new" | "never";
  /** The inlined operation that the span belongs to, such as `Unlock`, or "". Null if its atomics are of no interest. */
  readonly operation: string | null;
  readonly isStallable: boolean;
}

export interface Callee {
  readonly operation: string;
  /** The operation is only the callee's tail call. */
  readonly isAtEnd: boolean;
}

export interface FunctionCode extends Range {
  readonly spans: readonly Span[];
  /** False for a part that the compiler has split off. */
  readonly hasEntry: boolean;
  /** Null unless a call of this target is a lock, an atomic or a channel operation. */
  readonly calleeAt: (target: number) => Callee | null;
  /** The addresses that allow no stall, even in a stallable span. */
  readonly unsafeIn?: (instructions: readonly Instruction[]) => ReadonlySet<number> | undefined;
}

export interface Site {
  readonly address: number;
  readonly kinds: number;
  readonly source: SourceLine;
  readonly remark: string;
}

/** These can compile to ordinary moves. */
const PLAIN_ATOMIC = /^an atomic (load|store)$/i;

/**
 * Chooses the sites of a function. A breakpoint inside an instruction or in data would corrupt the program, so the
 * result is null unless each span and each branch target starts a decoded instruction.
 */
export function sitesOf(code: FunctionCode, instructions: readonly Instruction[]): Site[] | null {
  const entries = entriesOf(code, instructions);
  if (entries === null) return null;
  const walk = new Walk(code, code.unsafeIn?.(instructions));
  let next = 0;
  for (const instruction of instructions) {
    if (code.spans[next]?.start === instruction.start) walk.enterSpan(code.spans[next++] as Span);
    const isFromOtherLine = entries.get(instruction.start);
    if (isFromOtherLine !== undefined) walk.enterByBranch(isFromOtherLine);
    walk.visit(instruction);
  }
  return next === code.spans.length ? walk.sites : null;
}

/** For each branch target, whether a branch from another line leads there. */
function entriesOf(
  code: FunctionCode,
  instructions: readonly Instruction[],
): Map<number, boolean> | null {
  const entries = new Map<number, boolean>();
  const sourceAt = (address: number) => code.spans[indexAt(code.spans, address)]?.source;
  for (const { start, target } of instructions) {
    if (target <= code.start || target >= code.end) continue;
    if (instructions[indexAt(instructions, target)]?.start !== target) return null;
    entries.set(target, entries.get(target) || !isSameLine(sourceAt(start), sourceAt(target)));
  }
  return entries;
}

function isSameLine(a: SourceLine | null | undefined, b: SourceLine | null | undefined): boolean {
  return a?.line === b?.line && a?.file === b?.file;
}

/** Visits instructions in address order. A site that cannot be at its instruction moves to the next possible one. */
class Walk {
  readonly sites: Site[] = [];
  readonly #code: FunctionCode;
  readonly #unsafe: ReadonlySet<number> | undefined;
  #span: Span | null = null;
  /** The bytes after a jump may be data, until a span starts or a branch leads there. */
  #isCode = true;
  #needsEntry: boolean;
  #needsLine = false;
  #lastLine: SourceLine | null = null;
  #lastOperation = "";

  constructor(code: FunctionCode, unsafe: ReadonlySet<number> | undefined) {
    this.#unsafe = unsafe;
    this.#code = code;
    this.#needsEntry = code.hasEntry;
  }

  enterSpan(span: Span): void {
    this.#span = span;
    this.#isCode = true;
    this.#needsLine ||= span.startsLine === "always" || !isSameLine(span.source, this.#lastLine);
  }

  enterByBranch(isFromOtherLine: boolean): void {
    this.#isCode = true;
    this.#needsLine ||= isFromOtherLine;
  }

  visit(instruction: Instruction): void {
    const { start, effect, target } = instruction;
    const span = this.#span;
    if (span?.source && this.#isCode && effect !== "fragile") {
      const callee = this.#operationOf(instruction, span);
      this.#addSite(start, span, span.source, callee && !callee.isAtEnd ? callee.operation : "");
      if (callee) this.#lastOperation = callee.operation;
    }
    const skipsData = effect === "call" && target > start && target < this.#code.end;
    if (effect === "jump" || effect === "leave" || skipsData) {
      this.#isCode = false;
      this.#lastOperation = "";
    }
  }

  #operationOf({ effect, target }: Instruction, { operation }: Span): Callee | null {
    if (operation === null) return null;
    if (effect === "atomic" || (effect === "access" && operation && PLAIN_ATOMIC.test(operation)))
      return { operation: operation || "an atomic operation", isAtEnd: false };
    if (
      target === 0 ||
      effect === "branch" ||
      (target >= this.#code.start && target < this.#code.end)
    )
      return null;
    const callee = this.#code.calleeAt(target);
    return callee && operation ? { ...callee, operation } : callee;
  }

  #addSite(address: number, span: Span, source: SourceLine, operation: string): void {
    let kinds = 0;
    let remark = "";
    if (this.#needsLine && span.startsLine !== "never") {
      kinds = KIND.line;
      this.#needsLine = false;
      this.#lastLine = source;
    }
    if (span.isStallable && !this.#unsafe?.has(address)) {
      if (this.#lastOperation) remark = `after ${this.#lastOperation}`;
      else if (operation) remark = `before ${operation}`;
      if (remark) kinds |= KIND.sync;
      if (this.#needsEntry) kinds |= KIND.function;
      if (kinds !== 0) kinds |= KIND.stallable;
      this.#needsEntry = false;
      this.#lastOperation = "";
    }
    if (kinds !== 0)
      this.sites.push({ address, kinds: kinds | (source.isOwn ? KIND.own : 0), source, remark });
  }
}
