import type { Holding } from "./holdings.ts";

/** Somebody began to have what somebody else had: a lock, or an office. */
export interface Overlap<Span = Holding> {
  readonly earlier: Span;
  readonly later: Span;
}

/**
 * For each span that began within an earlier one, that one, or the one of them that lasted longest.
 *
 * @param spans in the order in which they began.
 * @param endOf until when a span counts, on the scale of `startOf`.
 */
export function overlapsIn<Span>(
  spans: readonly Span[],
  startOf: (span: Span) => number,
  endOf: (span: Span) => number,
): readonly Overlap<Span>[] {
  const overlaps: Overlap<Span>[] = [];
  let longest: Span | null = null;
  for (const later of spans) {
    if (longest !== null && startOf(later) < endOf(longest))
      overlaps.push({ earlier: longest, later });
    if (longest === null || endOf(later) > endOf(longest)) longest = later;
  }
  return overlaps;
}

/** For each holding whose token does not go beyond all that were given before it was asked for, the one with the highest. */
export function tokensGoingBack(holdings: readonly Holding[]): readonly Overlap[] {
  const withTokens = holdings.filter(({ token }) => token !== null);
  const asked = withTokens.toSorted((a, b) => a.acquire.index - b.acquire.index);
  const found: Overlap[] = [];
  const owners = new Map<bigint | number, Holding>();
  let highest: Holding | null = null;
  let given = 0;
  for (const later of asked) {
    for (; isBefore(withTokens[given], later); given++) {
      const one = withTokens[given] as Holding;
      if (highest === null || tokenOf(one) > tokenOf(highest)) highest = one;
    }
    const twin = owners.get(tokenOf(later));
    if (highest !== null && tokenOf(later) <= tokenOf(highest))
      found.push({ earlier: highest, later });
    else if (twin !== undefined) found.push({ earlier: twin, later });
    owners.set(tokenOf(later), later);
  }
  return found;
}

function isBefore(one: Holding | undefined, later: Holding): boolean {
  return one !== undefined && one.granted.index < later.acquire.index;
}

function tokenOf({ token }: Holding): bigint | number {
  return token ?? Number.NEGATIVE_INFINITY;
}

/** Writes that came after one of a later holder, and whether one who looks at tokens would have turned them away. */
export function lateWrites(holdings: readonly Holding[]): {
  late: number;
  stoppedByTokens: number;
} {
  const writes = holdings
    .flatMap((holding, place) => holding.writes.map(({ count }) => ({ count, place, holding })))
    .sort((a, b) => a.count - b.count);
  let latest = 0;
  let highest: bigint | number = Number.NEGATIVE_INFINITY;
  const counts = { late: 0, stoppedByTokens: 0 };
  for (const { holding, place } of writes) {
    if (place < latest) {
      counts.late++;
      if (tokenOf(holding) < highest) counts.stoppedByTokens++;
    }
    latest = Math.max(latest, place);
    if (tokenOf(holding) > highest) highest = tokenOf(holding);
  }
  return counts;
}
