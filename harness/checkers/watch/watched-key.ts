import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op, OpType } from "../../core/history/op.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { type Change, watchResultIn } from "./watch-result.ts";

/** A write of a unique value. */
export interface Write {
  readonly invoke: Op;
  /** Null if the write is indeterminate. */
  readonly end: Op | null;
  readonly outcome: Exclude<OpType, "invoke">;
}

/** A successful watch. */
export interface Watch {
  readonly invoke: Op;
  readonly end: Op;
  readonly after: number | null;
  readonly changes: readonly Change[];
}

/** The writes and watches of one key. */
export interface WatchedKey {
  readonly key: Json | undefined;
  /** By `canonicalJson` of the value. */
  readonly writes: ReadonlyMap<string, Write>;
  readonly watches: readonly Watch[];
  /** The first delivery of each revision, in ascending order of revision. */
  readonly changes: ReadonlyMap<number, DeliveredChange>;
}

/** A change, and the first watch that received it. */
export interface DeliveredChange {
  readonly value: Json;
  readonly watch: Watch;
}

export function watchedKeysOf(history: History): readonly WatchedKey[] {
  return [...history.byKey()].map(([key, operations]) => {
    const watches = operations.flatMap(watchOf);
    return { key, writes: writesIn(operations), watches, changes: changesIn(watches) };
  });
}

function watchOf({ completion: end, invoke }: Operation): readonly Watch[] {
  if (invoke.f !== "watch" || end?.type !== "ok") return [];
  return [{ invoke, end, ...watchResultIn(end.value) }];
}

function writesIn(operations: readonly Operation[]): ReadonlyMap<string, Write> {
  const writes = operations.filter(({ invoke }) => invoke.f === "write");
  return new Map(
    writes.map((operation) => {
      const { completion, invoke } = operation;
      const outcome = outcomeOf(operation);
      const end = outcome === "info" ? null : completion;
      return [canonicalJson(invoke.value), { invoke, end, outcome }];
    }),
  );
}

function changesIn(watches: readonly Watch[]): ReadonlyMap<number, DeliveredChange> {
  const changes = new Map<number, DeliveredChange>();
  for (const watch of watches)
    for (const [revision, value] of watch.changes)
      if (!changes.has(revision)) changes.set(revision, { value, watch });
  return new Map([...changes].sort(([a], [b]) => a - b));
}
