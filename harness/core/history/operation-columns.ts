import { UsageError } from "../errors.ts";
import type { TimeNs } from "../ids.ts";
import { countBelow } from "../values/binary-search.ts";
import type { LineColumns } from "./line-columns.ts";
import { lineOf, type Op, positionText } from "./op.ts";

/** The part of a `History` that its operations are derived from. */
interface Unpaired {
  readonly lines: LineColumns;
  readonly lineCount: number;
  readonly facts: { readonly file: string | null };
  opAt(position: number): Op;
}

/** In place of the position of a completion, for an operation that is still open when the history ends. */
export const OPEN = -1;

/**
 * The client operations of a history as rows, in the order of their invocations. A row holds the positions of its two
 * lines in {@link lines}, so reading it creates no object.
 * @throws UsageError if a completion has no invocation, or a process invokes while it has a pending operation.
 */
export class OperationColumns {
  readonly count: number;
  readonly lines: LineColumns;
  readonly #invokes: Int32Array;
  readonly #completions: Int32Array;

  constructor(history: Unpaired) {
    const { lineCount, lines } = history;
    let invoked = 0;
    for (let at = 0; at < lineCount; at++)
      if (lines.type(at) === "invoke" && !lines.isNemesis(at)) invoked++;
    this.count = invoked;
    this.lines = lines;
    this.#invokes = new Int32Array(invoked);
    this.#completions = new Int32Array(invoked).fill(OPEN);
    pairLines(history, this.#invokes, this.#completions);
  }

  /** The position of the invocation. */
  invoke(row: number): number {
    return this.#invokes[row] as number;
  }

  /** The position of the completion, or {@link OPEN}. */
  completion(row: number): number {
    return this.#completions[row] as number;
  }

  f(row: number): string {
    return this.lines.f(this.invoke(row));
  }

  /** The type of the completion, or `open` if there is none. */
  outcome(row: number): "ok" | "fail" | "info" | "open" {
    const at = this.completion(row);
    return at === OPEN ? "open" : (this.lines.type(at) as "ok" | "fail" | "info");
  }

  startNs(row: number): TimeNs {
    return this.lines.time(this.invoke(row));
  }

  /** Infinity for an open operation. */
  endNs(row: number): TimeNs {
    const at = this.completion(row);
    return at === OPEN ? Number.POSITIVE_INFINITY : this.lines.time(at);
  }

  /** The first row that passes the test, or -1. */
  find(test: (row: number) => boolean): number {
    for (let row = 0; row < this.count; row++) if (test(row)) return row;
    return -1;
  }

  some(test: (row: number) => boolean): boolean {
    return this.find(test) !== -1;
  }

  /** The row that the line at this position invokes or completes, or -1. */
  rowOf(at: number): number {
    for (let row = countBelow(this.#invokes, at + 1) - 1; row >= 0; row--)
      if (this.invoke(row) === at || this.completion(row) === at) return row;
    return -1;
  }
}

function pairLines(history: Unpaired, invokes: Int32Array, completions: Int32Array): void {
  const { lineCount, lines } = history;
  const pendingRows = new Int32Array(lines.processCodes).fill(-1);
  let count = 0;
  for (let at = 0; at < lineCount; at++) {
    if (lines.isNemesis(at)) continue;
    const process = lines.processCode(at);
    const pending = pendingRows[process] as number;
    if (lines.type(at) === "invoke") {
      if (pending !== -1) {
        const since = positionText(history.opAt(invokes[pending] as number));
        throw pairingError(history, at, `has one open since ${since}`);
      }
      pendingRows[process] = count;
      invokes[count++] = at;
      continue;
    }
    if (pending === -1) throw pairingError(history, at, "has no open operation");
    const invoke = invokes[pending] as number;
    if (lines.fCode(invoke) !== lines.fCode(at))
      throw pairingError(history, at, `has an open '${lines.f(invoke)}', not a '${lines.f(at)}'`);
    completions[pending] = at;
    pendingRows[process] = -1;
  }
}

function pairingError(history: Unpaired, at: number, problem: string): UsageError {
  const { file } = history.facts;
  const op: Op = history.opAt(at);
  const isOnOwnLine = file !== null && op.arrayIndex === undefined;
  const where = isOnOwnLine ? `${file}:${lineOf(op)}` : `${file ?? "History"} ${positionText(op)}`;
  return new UsageError(
    `${where}: '${op.type}' of '${op.f}', but process ${op.process} ${problem}`,
    {
      hint: "A process runs one operation at a time: each invoke must be followed by one ok, fail or info.",
    },
  );
}
