import { INITIAL, NONE } from "../register/actions.ts";
import type { Timeline } from "../timeline.ts";
import { ALWAYS_BEFORE, type Links } from "./chains.ts";
import type { Clusters } from "./clusters.ts";

/** A cas failed although the register held the expected value throughout, from `since` to `until`. */
export interface Refusal {
  readonly kind: "refusal";
  readonly operation: number;
  readonly value: number;
  /** The value was written by the time this operation returned. NONE for the initial value. */
  readonly since: number;
  /** The register still held the value when this operation was called. */
  readonly until: number;
}

/**
 * A value that is written once occupies the register for one interval. That interval runs at least from the first
 * return to the last call of the operations that write, read or replace the value.
 */
export function findRefusal(
  clusters: Clusters,
  links: Links,
  { callAt, returnAt }: Timeline,
): Refusal | null {
  for (const { operation, value } of clusters.differing) {
    if (!links.live[value]) continue;
    const users = usersOf(clusters, links, value);
    const since = value === INITIAL ? NONE : least(users, returnAt);
    const until = greatest(users, callAt);
    if (until === NONE) continue;
    const sinceAt = since === NONE ? ALWAYS_BEFORE : (returnAt[since] as number);
    const isWithin =
      sinceAt < (callAt[operation] as number) &&
      (returnAt[operation] as number) < (callAt[until] as number);
    if (isWithin) return { kind: "refusal", operation, value, since, until };
  }
  return null;
}

/** The operations that write, read or replace the value. Only the first and last reads matter. */
function usersOf(
  { producer, firstRead, lastRead }: Clusters,
  { successor }: Links,
  value: number,
): readonly number[] {
  const next = successor[value] as number;
  const replacement = next === NONE ? NONE : producer[next];
  return [producer[value], firstRead[value], lastRead[value], replacement].filter(
    (operation) => operation !== undefined && operation !== NONE,
  ) as readonly number[];
}

function least(operations: readonly number[], at: Int32Array): number {
  return operations.reduce(
    (best, one) => (best !== NONE && (at[best] as number) <= (at[one] as number) ? best : one),
    NONE,
  );
}

function greatest(operations: readonly number[], at: Int32Array): number {
  return operations.reduce(
    (best, one) => (best !== NONE && (at[best] as number) >= (at[one] as number) ? best : one),
    NONE,
  );
}
