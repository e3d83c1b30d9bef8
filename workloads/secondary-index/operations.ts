import type { Op } from "../../harness/core/history/op.ts";

export const TAGS = ["red", "green", "blue", "yellow"] as const;

/** A find that runs after the index has had time to catch up. The key of any find is its tag. */
export const FINAL_FIND = "final-find";

export function isFind(f: string): boolean {
  return f === "find" || f === FINAL_FIND;
}

/** The value of a read or a write. A read of a missing key has no `n` and no `tag`. */
export type RowValue = {
  /** Unique for each write. */
  readonly n?: number;
  readonly tag?: string;
  /** In a completion: the shard that served the request, if the response names it. */
  readonly shard?: string;
};

export function rowIn({ value }: Pick<Op, "value">): RowValue {
  return (value ?? {}) as RowValue;
}

/** The result of a successful find, as the `n` of each key. */
export function foundIn({ value }: Op): ReadonlyMap<number, number> {
  return new Map(value as readonly (readonly [number, number])[]);
}

/** The keys that a find returned twice, or with another tag than it asked for. Such a row has its tag as a third item. */
export function strayKeysIn({ value }: Op): ReadonlySet<number> {
  const rows = value as readonly (readonly [key: number, n: number, tag?: string])[];
  const seen = new Set<number>();
  const stray = rows.filter(
    ([key, , tag]) => seen.size === seen.add(key).size || tag !== undefined,
  );
  return new Set(stray.map(([key]) => key));
}
