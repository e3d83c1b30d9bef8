import { UsageError } from "./errors.ts";
import { NEMESIS, type Process } from "./ids.ts";
import { canonicalJson, type Json } from "./json.ts";
import { lineOf, type Op, type Position, positionText } from "./op.ts";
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
}

const DEFAULT_FACTS: RecordFacts = { file: null, hasTimes: true, hasRealTime: true, setAside: [] };

/**
 * An immutable history. Views are computed on first use and shared by all checkers.
 * @throws UsageError if a completion has no invocation, or a process invokes while it has a pending operation.
 */
export class History {
  readonly ops: readonly Op[];
  readonly facts: RecordFacts;
  readonly #views = new Map<(history: History) => unknown, unknown>();

  constructor(ops: readonly Op[], facts: RecordFacts = DEFAULT_FACTS) {
    this.ops = ops;
    this.facts = facts;
  }

  /** Client operations in the order of their invocations. */
  get operations(): readonly Operation[] {
    return this.view(pairClientOps);
  }

  /** Nemesis lines in order. Faults can overlap, so their lines are paired by `f` (see `core/faults.ts`). */
  get nemesisOps(): readonly Op[] {
    return this.view(linesOfNemesis);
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
    const op = this.ops[index];
    return op?.index === index ? op : (this.view(opsByIndex).get(index) ?? { index });
  }

  /** Returns `make(this)`, memoized. */
  view<T>(make: (history: History) => T): T {
    if (!this.#views.has(make)) this.#views.set(make, make(this));
    return this.#views.get(make) as T;
  }
}

function pairClientOps({ facts: { file }, ops }: History): readonly Operation[] {
  const operations: { invoke: Op; completion: Op | null }[] = [];
  const latest = new Map<Process, { invoke: Op; completion: Op | null }>();
  for (const op of ops) {
    if (op.process === NEMESIS) continue;
    const last = latest.get(op.process);
    const pending = last?.completion === null ? last : undefined;
    if (op.type === "invoke") {
      if (pending)
        throw pairingError(file, op, `has one open since ${positionText(pending.invoke)}`);
      const operation = { invoke: op, completion: null };
      operations.push(operation);
      latest.set(op.process, operation);
    } else {
      if (!pending) throw pairingError(file, op, "has no open operation");
      if (pending.invoke.f !== op.f)
        throw pairingError(file, op, `has an open '${pending.invoke.f}', not a '${op.f}'`);
      pending.completion = op;
    }
  }
  return operations;
}

function opsByIndex({ ops }: History): ReadonlyMap<number, Op> {
  return new Map(ops.map((op) => [op.index, op]));
}

function linesOfNemesis({ ops }: History): readonly Op[] {
  return ops.filter((op) => op.process === NEMESIS);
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

function pairingError(file: string | null, op: Op, problem: string): UsageError {
  const isOnOwnLine = file !== null && op.arrayIndex === undefined;
  const where = isOnOwnLine ? `${file}:${lineOf(op)}` : `${file ?? "History"} ${positionText(op)}`;
  return new UsageError(
    `${where}: '${op.type}' of '${op.f}', but process ${op.process} ${problem}`,
    {
      hint: "A process runs one operation at a time: each invoke must be followed by one ok, fail or info.",
    },
  );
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
