/** A part of a history that was not checked. Everything that is skipped is counted and reported. */
export interface SkippedItem {
  /** In the singular: `read of nil`. */
  readonly what: string;
  /** One sentence on why it was skipped and how to have it checked. */
  readonly why: string;
  readonly count: number;
  /** The line of the first occurrence, or null if it has no line. */
  readonly firstLine: number | null;
  /** Whether skipping could hide a violation. If so, an otherwise valid history is unknown. */
  readonly mayHide: boolean;
}

/** Counts skipped items by kind. */
export class SkippedOperations {
  readonly #kinds = new Map<string, SkippedItem>();

  /** Counts one item on this line of the file. For an operation, use `lineOf`. */
  add(kind: Pick<SkippedItem, "what" | "why" | "mayHide">, line: number | null): void {
    const { what, why, mayHide } = kind;
    const known = this.#kinds.get(what);
    const count = (known?.count ?? 0) + 1;
    const firstLine = known === undefined ? line : known.firstLine;
    this.#kinds.set(what, { what, why, count, firstLine, mayHide });
  }

  get all(): readonly SkippedItem[] {
    return [...this.#kinds.values()];
  }
}

/** `read of nil (12 times, first on line 4): why` */
export function skippedItemText({ count, firstLine, what, why }: SkippedItem): string {
  const times = count === 1 ? "once" : `${count} times`;
  const where = firstLine === null ? "" : `, ${count === 1 ? "" : "first "}on line ${firstLine}`;
  return `${what} (${times}${where}): ${why}`;
}
