/** Tries subsets in order, and returns the position of the first that still reproduces the failure, or null. */
export type FirstThatHolds<T> = (subsets: Iterable<readonly T[]>) => Promise<number | null>;

/**
 * Removes items while `holds` stays true: first all of them, then halves, quarters and so on, until no single item can
 * be removed. This is delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input",
 * 2002), with complements only.
 * @param holds whether a subset of the items still reproduces the failure.
 */
export function ddmin<T>(
  items: readonly T[],
  holds: (kept: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  return ddminInBatches(items, async (subsets) => {
    let position = 0;
    for (const subset of subsets) {
      if (await holds(subset)) return position;
      position++;
    }
    return null;
  });
}

/** Like {@link ddmin}, for a caller that can test several subsets at once. */
export async function ddminInBatches<T>(
  items: readonly T[],
  firstThatHolds: FirstThatHolds<T>,
): Promise<readonly T[]> {
  let kept = items;
  for (let size = kept.length; kept.length > 0; ) {
    const before = kept.length;
    kept = await withoutGroups(kept, size, firstThatHolds);
    if (size === 1 && kept.length === before) break;
    size = Math.min(kept.length, Math.max(1, Math.floor(size / 2)));
  }
  return kept;
}

/** One pass, starting from the end, because later items are the least likely to be needed. */
async function withoutGroups<T>(
  items: readonly T[],
  size: number,
  firstThatHolds: FirstThatHolds<T>,
): Promise<readonly T[]> {
  let kept = items;
  for (let end = kept.length; end > 0; end -= size) {
    const position = await firstThatHolds(complements(kept, size, end));
    if (position === null) break;
    end -= position * size;
    kept = without(kept, size, end);
  }
  return kept;
}

function* complements<T>(items: readonly T[], size: number, last: number): Iterable<readonly T[]> {
  for (let end = last; end > 0; end -= size) yield without(items, size, end);
}

function without<T>(items: readonly T[], size: number, end: number): readonly T[] {
  return [...items.slice(0, Math.max(0, end - size)), ...items.slice(end)];
}
