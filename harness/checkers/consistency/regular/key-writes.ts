import { countBelow } from "../../../core/values/binary-search.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
  type WriterId,
} from "../register-history/register-history.ts";

/** The writes to one key, sorted for fast real-time queries. */
export interface KeyWrites {
  /** The completed writes, in completion order. */
  readonly returned: readonly RegisterOp[];
  /** The history indexes of all invocations, and of all completions, in ascending order. */
  readonly calls: Float64Array;
  readonly returns: Float64Array;
  /** Element n is the write that was invoked last among `returned[0..n]`. */
  readonly lastCalled: readonly RegisterOp[];
}

/** The writes of each key, by its number. Successful compare-and-sets are writes. */
export function writesByKey({ keys, ops }: RegisterHistory): readonly KeyWrites[] {
  const groups: RegisterOp[][] = keys.map(() => []);
  for (const op of ops) if (op.writes) groups[op.key]?.push(op);
  return groups.map((writes) => {
    const returned = writes
      .filter(({ returnLine }) => returnLine !== Number.POSITIVE_INFINITY)
      .sort((a, b) => a.returnLine - b.returnLine);
    const lastCalled: RegisterOp[] = [];
    for (const write of returned) {
      const before = lastCalled.at(-1);
      lastCalled.push(before && before.callLine > write.callLine ? before : write);
    }
    return {
      returned,
      lastCalled,
      calls: Float64Array.from(writes, ({ callLine }) => callLine),
      returns: Float64Array.from(returned, ({ returnLine }) => returnLine),
    };
  });
}

/** Returns the last-invoked write among those that completed before `line`, or null. */
export function lastCalledBefore(writes: KeyWrites, line: number): RegisterOp | null {
  return writes.lastCalled[countBelow(writes.returns, line) - 1] ?? null;
}

/** The history index at which a version's write completed, or -1 for the initial value. */
export function writtenBy({ ops }: RegisterHistory, version: WriterId): number {
  return version === INITIAL ? -1 : (ops[version]?.returnLine ?? Number.POSITIVE_INFINITY);
}

/** Whether another write to the key was concurrent with this operation. */
export function isDuringAWrite(writes: KeyWrites, op: RegisterOp): boolean {
  const begun = countBelow(writes.calls, op.returnLine);
  const over = countBelow(writes.returns, op.callLine);
  return begun - over > (op.writes ? 1 : 0);
}
