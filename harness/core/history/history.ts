import { requireHeap } from "../heap.ts";
import { NEMESIS, type Process, type TimeNs } from "../ids.ts";
import { countBelow } from "../values/binary-search.ts";
import { canonicalJson, type Json } from "../values/json.ts";
import { LineColumns } from "./line-columns.ts";
import type { Op, Position } from "./op.ts";
import { OPEN, OperationColumns } from "./operation-columns.ts";
import type { SkippedItem } from "./skipped.ts";

/** An invocation and its completion. */
export interface Operation {
  readonly invoke: Op;
  /** Null if the history ends first, which is equivalent to `info`. */
  readonly completion: Op | null;
}

/** An operation without a completion counts as `info`. */
export function outcomeOf(operation: Operation): "ok" | "fail" | "info" {
  const type = operation.completion?.type;
  return type === "ok" || type === "fail" ? type : "info";
}

/** Metadata of a history. */
export interface RecordFacts {
  /** The source file. Null if the history was not read from a file. */
  readonly file: string | null;
  /** Whether operations have timestamps. Otherwise `time` is only a line counter. */
  readonly hasTimes: boolean;
  /**
   * Whether `ops` is in real-time order. Otherwise only the order within each process is known, as in session formats.
   */
  readonly hasRealTime: boolean;
  /** The parts of the file that were skipped and are not in `ops`. */
  readonly setAside: readonly SkippedItem[];
  /** The number of keys that were proven linearizable while the file was read, and are not in `ops`. Default: 0. */
  readonly provenKeyCount?: number;
  /** The file's name for the field that has the results of writes, for hints. */
  readonly resultField?: string;
}

const DEFAULT_FACTS: RecordFacts = { file: null, hasTimes: true, hasRealTime: true, setAside: [] };

/** The heap that an operation takes as objects, with as much again for the checker that reads them. */
export const OPERATION_HEAP_BYTES = 600;

/**
 * An immutable history. Views are computed on first use and shared by all checkers.
 * A run stores its history in columns. `ops`, `operations`, `byProcess` and `byKey` create an object for every line, and
 * throw if the heap has no room for that. To check millions of operations, read `columns` instead.
 * @throws UsageError if a completion has no invocation, or a process invokes while it has a pending operation.
 */
export class History {
  declare readonly ops: readonly Op[];
  readonly facts: RecordFacts;
  /** The length of `ops`. */
  readonly lineCount: number;
  /** The lines as objects, if the history was made from objects. Their indexes need not be their positions. */
  readonly #given: readonly Op[] | null;
  #ops: readonly Op[] | null;
  #lines: LineColumns | null;
  readonly #views = new Map<(history: History) => unknown, unknown>();

  /** An own property, so that copying, comparing and serializing a history include its lines. */
  static readonly #OPS: PropertyDescriptor = {
    enumerable: true,
    get(this: History) {
      this.#ops ??= objectsOf(this);
      return this.#ops;
    },
  };

  constructor(
    lines: readonly Op[] | LineColumns,
    facts: RecordFacts = DEFAULT_FACTS,
    lineCount = lines.length,
  ) {
    Object.defineProperty(this, "ops", History.#OPS);
    this.facts = facts;
    this.lineCount = lineCount;
    this.#lines = lines instanceof LineColumns ? lines : null;
    this.#given = lines instanceof LineColumns ? null : lines;
    this.#ops = this.#given;
  }

  /** Client operations in the order of their invocations. */
  get operations(): readonly Operation[] {
    return this.view(allOperations);
  }

  /** Nemesis lines in order. Faults can overlap, so their lines are paired by `f` (see `core/faults/faults.ts`). */
  get nemesisOps(): readonly Op[] {
    return this.view(History.#linesOfNemesis);
  }

  /** Client operations of each process, in order. */
  byProcess(): ReadonlyMap<Process, readonly Operation[]> {
    return this.view(groupByProcess);
  }

  /** Client operations of each key, in order. Operations without a key are under `undefined`. */
  byKey(): ReadonlyMap<Json | undefined, readonly Operation[]> {
    return this.view(groupByKey);
  }

  /** Where the operation with this `Op.index` is in its file. */
  positionOf(index: number): Position {
    return this.opWithIndex(index) ?? { index };
  }

  /** Returns `make(this)`, memoized. */
  view<T>(make: (history: History) => T): T {
    if (!this.#views.has(make)) this.#views.set(make, make(this));
    return this.#views.get(make) as T;
  }

  /** The fields of `ops`, by position. Only the first `lineCount` lines belong to this history. */
  get lines(): LineColumns {
    if (this.#lines === null) {
      this.#lines = new LineColumns(this.lineCount);
      for (const op of this.ops) this.#lines.append(op.time, op);
    }
    return this.#lines;
  }

  /** The fields of `operations`, by row. */
  get columns(): OperationColumns {
    return this.view(operationColumns);
  }

  /** The time of the last line, or 0. */
  get endNs(): TimeNs {
    return this.lineCount === 0 ? 0 : this.opAt(this.lineCount - 1).time;
  }

  /** Equal to `ops[at]`, but creates only that object. */
  opAt(at: number): Op {
    return this.#ops === null ? this.lines.opAt(at) : (this.#ops[at] as Op);
  }

  /** Equal to `operations[row]`, but creates only that object. */
  operationAt(row: number): Operation {
    const { columns } = this;
    const end = columns.completion(row);
    return {
      invoke: this.opAt(columns.invoke(row)),
      completion: end === OPEN ? null : this.opAt(end),
    };
  }

  /** The operations whose rows pass the test, in order. */
  operationsWhere(test: (row: number) => boolean): readonly Operation[] {
    const rows: number[] = [];
    for (let row = 0, { count } = this.columns; row < count; row++) if (test(row)) rows.push(row);
    if (this.#ops === null) requireHeapForObjects(rows.length);
    return rows.map((row) => this.operationAt(row));
  }

  /** The `Op.index` of the line at a position. They differ only if lines were removed from the history. */
  indexAt(at: number): number {
    return this.#given === null ? at : (this.#given[at] as Op).index;
  }

  /** The position of the line with this `Op.index`, or -1. */
  findLine(index: number): number {
    const isInRange = Number.isInteger(index) && index >= 0 && index < this.lineCount;
    if (isInRange && this.indexAt(index) === index) return index;
    return this.#given === null ? -1 : (this.view(positionsByIndex).get(index) ?? -1);
  }

  opWithIndex(index: number): Op | undefined {
    const at = this.findLine(index);
    return at === -1 ? undefined : this.opAt(at);
  }

  /** The history of the lines whose `Op.index` is smaller. */
  before(index: number): History {
    if (this.#given === null)
      return new History(this.lines, this.facts, Math.min(index, this.lineCount));
    return new History(
      this.#given.filter((op) => op.index < index),
      this.facts,
    );
  }

  static #linesOfNemesis(history: History): readonly Op[] {
    if (history.#given !== null) return history.#given.filter((op) => op.process === NEMESIS);
    const { nemesisPositions: all } = history.lines;
    return all.slice(0, countBelow(all, history.lineCount)).map((at) => history.opAt(at));
  }
}

/** Reuses the objects of `nemesisOps`, so that each line has one identity. */
function objectsOf({ lineCount, lines, nemesisOps }: History): readonly Op[] {
  requireHeapForObjects(Math.ceil(lineCount / 2));
  const ops: Op[] = [];
  let faults = 0;
  for (let at = 0; at < lineCount; at++)
    ops.push(lines.isNemesis(at) ? (nemesisOps[faults++] as Op) : lines.opAt(at));
  return ops;
}

function requireHeapForObjects(operationCount: number): void {
  requireHeap(operationCount * OPERATION_HEAP_BYTES, `Loading ${operationCount} operations`);
}

function operationColumns(history: History): OperationColumns {
  return new OperationColumns(history);
}

function allOperations({ columns, ops }: History): readonly Operation[] {
  const operations: Operation[] = [];
  for (let row = 0; row < columns.count; row++) {
    const end = columns.completion(row);
    const completion = end === OPEN ? null : (ops[end] as Op);
    operations.push({ invoke: ops[columns.invoke(row)] as Op, completion });
  }
  return operations;
}

function positionsByIndex({ ops }: History): ReadonlyMap<number, number> {
  return new Map(ops.map((op, at) => [op.index, at]));
}

function groupByProcess({ operations }: History): ReadonlyMap<Process, readonly Operation[]> {
  return groupBy(operations, (operation) => operation.invoke.process);
}

function groupByKey({ operations }: History): ReadonlyMap<Json | undefined, readonly Operation[]> {
  const groups = groupBy(operations, ({ invoke }) =>
    invoke.key === undefined ? undefined : canonicalJson(invoke.key),
  );
  return new Map([...groups.values()].map((group) => [group[0]?.invoke.key, group]));
}

/** `Map.groupBy`, which Node.js 20 lacks. */
export function groupBy<T, K>(items: readonly T[], keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}
