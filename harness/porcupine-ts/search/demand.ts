import { IMPOSSIBLE_STEP, type Steps } from "./steps.ts";

/** The operations that can be linearized next at some point of a search. */
export interface Offer {
  /** Open operations that eventually return and are not linearized yet. */
  readonly open: ArrayLike<number>;
  /** True if this class has an unused pending operation that has already been called. */
  isLeft(kind: number): boolean;
}

/**
 * True if a pending (never returned) register operation that changes `before` to `after` is worth trying: it enables an
 * open operation that is illegal now, directly or through further pending operations.
 *
 * Proof: take a legal order with the fewest pending operations, and with reads as early as possible. A pending x is
 * followed by some y, or x could be dropped. Suppose that y were legal without x. A read would then precede x, and a
 * write or compare-and-set stores the same value either way, so x could be dropped. Hence y needs x. This holds only
 * for registers: on a counter, two pending increments explain a read of 2, yet the first enables nothing.
 */
export function isDemanded(
  steps: Steps<unknown>,
  offer: Offer,
  before: number,
  after: number,
): boolean {
  return enables(steps, offer, before, after, [before]);
}

function enables(
  steps: Steps<unknown>,
  offer: Offer,
  before: number,
  after: number,
  seen: number[],
): boolean {
  if (seen.includes(after)) return false;
  seen.push(after);
  const { open } = offer;
  for (let i = 0; i < open.length; i++) {
    const operation = open[i] as number;
    if (steps.next(after, operation) === IMPOSSIBLE_STEP) continue;
    if (steps.next(before, operation) === IMPOSSIBLE_STEP) return true;
  }
  for (let kind = 0; kind < steps.pendingClassOf.length; kind++) {
    if (!offer.isLeft(kind)) continue;
    const further = steps.nextPending(after, kind);
    if (further === IMPOSSIBLE_STEP) continue;
    if (steps.nextPending(before, kind) !== IMPOSSIBLE_STEP) continue;
    if (enables(steps, offer, after, further, seen)) return true;
  }
  return false;
}
