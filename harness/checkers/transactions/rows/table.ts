import { watchHeap } from "../../../core/heap.ts";
import { groupBy, type Operation } from "../../../core/history/history.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { JsonNumbers } from "../../../core/values/json-numbers.ts";
import { FAIL, NIL } from "../input/transaction-history.ts";
import { fits, type Lookup, type Observed, Predicate } from "./predicate.ts";

/** A row with more versions than this gets an index of them. */
const FEW_VERSIONS = 32;
const HEAP_BYTES_PER_VERSION = 400;

export interface RowTransaction {
  readonly operation: Operation;
  /** `OK`, `INFO` or `FAIL`. */
  readonly outcome: number;
  readonly invokedAt: number;
  /** Infinity if the outcome is unknown. */
  readonly completedAt: number;
  /** The writes, and the reads whose results are known. */
  steps: readonly (RowVersion | RowRead | MissedWrite)[];
}

export interface Row {
  readonly key: Json;
  /** The index in `Table.rows`. */
  readonly number: number;
  /** The initial version, and then the written ones in the order of invocation. */
  readonly versions: [RowVersion, ...RowVersion[]];
  /** The cache of `Table.candidates`. */
  index: Map<Observed, RowVersion[]> | null;
}

export interface RowVersion {
  readonly f: "w" | "insert" | "delete" | "initial";
  readonly row: Row;
  /** Null if the row is absent. */
  readonly value: Json;
  /** The index in `Table.writes`, or `NIL` for the initial version. */
  readonly number: number;
  readonly writer: RowTransaction | null;
  /** False if its transaction wrote the row again. */
  isFinal: boolean;
  /** What the success of the write shows about the previous version, if anything. */
  readonly lookup?: Lookup | undefined;
}

export type RowValue = readonly [key: Json, value: Json];

export interface RowRead {
  readonly f: "r" | "rp";
  readonly predicate: Predicate | null;
  readonly returned: readonly RowValue[];
}

/** An update or a delete that found no row. */
export interface MissedWrite {
  readonly f: "no-row";
  readonly key: Json;
  readonly lookup: Lookup;
}

/** Whether other transactions may see a version. */
export function isInstalled({ isFinal, writer }: RowVersion): boolean {
  return isFinal && writer?.outcome !== FAIL;
}

/** All versions that the rows of one database may have had. Add every write before the first lookup of versions. */
export class Table {
  readonly rows: Row[] = [];
  readonly writes: RowVersion[] = [];
  readonly #keys = new JsonNumbers();
  readonly #byColumn = new Map<string, Map<Json, RowVersion[]>>();

  /** @param initial the value that the row starts with, if this is its first mention. */
  rowOf(key: Json, initial: Json = null): Row {
    const number = this.#keys.numberOf(key);
    if (number === this.rows.length) {
      watchHeap(HEAP_BYTES_PER_VERSION, "Reading the rows");
      const row = { key, number, index: null, versions: [] as RowVersion[] } as Row;
      const first = { f: "initial", row, value: initial, number: NIL, writer: null, isFinal: true };
      this.rows.push(Object.assign(row, { versions: [first] }));
    }
    return this.rows[number] as Row;
  }

  write(
    f: RowVersion["f"],
    row: Row,
    value: Json,
    writer: RowTransaction,
    lookup?: Lookup,
  ): RowVersion {
    watchHeap(HEAP_BYTES_PER_VERSION, "Reading the rows");
    const last = row.versions.at(-1) as RowVersion;
    if (last.writer === writer) last.isFinal = false;
    const version = { f, row, value, number: this.writes.length, writer, isFinal: true, lookup };
    row.versions.push(version);
    this.writes.push(version);
    return version;
  }

  /** Some versions of a row, among them all that fit what a read observed. */
  candidates(row: Row, observed: Observed): readonly RowVersion[] {
    if (row.versions.length <= FEW_VERSIONS) return row.versions;
    row.index ??= groupBy(row.versions, ({ value }) => canonicalJson(value));
    if (!(observed instanceof Predicate)) return row.index.get(canonicalJson(observed)) ?? [];
    if (!row.index.has(observed))
      row.index.set(
        observed,
        row.versions.filter(({ value }) => fits(observed, value)),
      );
    return row.index.get(observed) ?? [];
  }

  /** The versions that match a predicate, in the order of invocation, without those of failed transactions. */
  matching(predicate: Predicate): readonly RowVersion[] {
    const { column, from, to } = predicate;
    let index = this.#byColumn.get(column.name);
    if (index === undefined) {
      const all = this.rows.map(({ versions }) => versions[0]).concat(this.writes);
      index = groupBy(all, ({ value, writer }) =>
        value === null || writer?.outcome === FAIL ? null : column.of(value),
      );
      this.#byColumn.set(column.name, index);
    }
    if (from === to) return index.get(from) ?? [];
    const cells = [...index.keys()].filter((cell) => predicate.covers(cell));
    return cells.flatMap((cell) => index.get(cell) ?? []).sort((a, b) => a.number - b.number);
  }
}
