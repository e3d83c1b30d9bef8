import type { Holding } from "./holdings.ts";

/** Two conflicting periods of holding a lock or of leadership. */
export interface Overlap<Span = Holding> {
  readonly earlier: Span;
  readonly later: Span;
}

/**
 * Pairs each span that starts inside earlier spans with the one of those that ends last.
 * @param spans ordered by their start.
 * @param endOf the end of a span, in the unit of `startOf`.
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

/** Finds tokens that repeat, or that do not exceed every token granted before the acquire was invoked. */
export function tokensGoingBack(holdings: readonly Holding[]): readonly Overlap[] {
  const withTokens = holdings.filter(({ token }) => token !== null);
  const requested = withTokens.toSorted((a, b) => a.acquire.index - b.acquire.index);
  const found: Overlap[] = [];
  const owners = new Map<bigint | number, Holding>();
  let highest: Holding | null = null;
  let given = 0;
  for (const later of requested) {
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

/** Counts writes that followed a later holder's write, and how many of them a token check would have rejected. */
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
