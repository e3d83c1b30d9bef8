import type { Dataset, MicroOp, Preload } from "./dataset.ts";

export type Comparison = {
  readonly index: boolean;
  readonly preloaded: Preload;
  readonly final?: true;
};

export type RowsOp = { readonly key: string } & (
  | { readonly f: "preload"; readonly value: Preload }
  | { readonly f: "txn"; readonly value: readonly MicroOp[] }
  | { readonly f: "compare"; readonly value: Comparison }
  | { readonly f: "drop"; readonly value: null }
);

/** Reads all rows through the index, and without it. */
export function comparisons(
  { key, preloaded }: Pick<Dataset, "key" | "preloaded">,
  mark: Pick<Comparison, "final"> = {},
): readonly RowsOp[] {
  return [true, false].map((index) => ({
    f: "compare",
    key,
    value: { index, preloaded, ...mark },
  }));
}
