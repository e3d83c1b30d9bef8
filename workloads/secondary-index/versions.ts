import {
  groupBy,
  type History,
  type Operation,
  outcomeOf,
} from "../../harness/core/history/history.ts";
import type { Op } from "../../harness/core/history/op.ts";
import { partitionPoint } from "../../harness/core/values/binary-search.ts";
import { isFind, rowIn } from "./operations.ts";

/** A successful operation. */
export interface Success {
  readonly invoke: Op;
  readonly completion: Op;
}

/** A value that a key may have had: the initial absence, or a write that did not fail. */
export interface Version {
  /** Null for the initial absence. */
  readonly write: Op | null;
  /** The first operation to complete that proves that this version was replaced. Null: it may still be current. */
  readonly replacedBy: Success | null;
}

export function isSuccess(operation: Operation): operation is Success {
  return operation.completion?.type === "ok";
}

/** The versions of each key, in the order in which their writes were invoked. */
export function versionsByKey({ operations }: History): ReadonlyMap<number, readonly Version[]> {
  const byKey = groupBy(
    operations.filter(({ invoke }) => !isFind(invoke.f)),
    ({ invoke }) => invoke.key as number,
  );
  return new Map([...byKey].map(([key, own]) => [key, versionsOf(own)]));
}

function versionsOf(operations: readonly Operation[]): readonly Version[] {
  const successes = operations.filter(isSuccess);
  /** By `n`, the history index by which the write had taken effect: it was acknowledged or read. */
  const visibleAt = new Map<number | undefined, number>([[undefined, -1]]);
  for (const { completion } of successes) {
    const { n } = rowIn(completion);
    visibleAt.set(n, Math.min(visibleAt.get(n) ?? Infinity, completion.index));
  }
  const writes = operations.filter((it) => it.invoke.f === "write" && outcomeOf(it) !== "fail");
  return [null, ...writes.map(({ invoke }) => invoke)].map((write) => {
    const n = write === null ? undefined : rowIn(write).n;
    return { write, replacedBy: firstWithOtherValue(successes, n, visibleAt.get(n) ?? Infinity) };
  });
}

/** Of the operations that start after `index` and write or read another value than `n`, the first to complete. */
function firstWithOtherValue(
  successes: readonly Success[],
  n: number | undefined,
  index: number,
): Success | null {
  const isEarly = (at: number): boolean => (successes[at] as Success).invoke.index < index;
  let first: Success | null = null;
  for (let at = partitionPoint(0, successes.length, isEarly); at < successes.length; at++) {
    const next = successes[at] as Success;
    const limit: number = first?.completion.index ?? Infinity;
    if (next.invoke.index > limit) break;
    if (rowIn(next.completion).n !== n && next.completion.index < limit) first = next;
  }
  return first;
}
