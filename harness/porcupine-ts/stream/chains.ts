import type { Value } from "../model.ts";
import type { Operation } from "../operation.ts";

/** An operation of a stream: `return` is null until it returns. */
export interface Running<Input, Output> extends Operation<Input, Output> {
  output?: Output;
  return: number | null;
}

/** A value, and what is known about the operations that wrote and observed it. */
export interface Cluster<Input, Output> {
  readonly value: Value;
  /** Null for the initial value. */
  readonly producer: Running<Input, Output> | null;
  /** The expected value if the producer is a compare-and-set; undefined for a write. */
  readonly from: Value | undefined;
  /** The operation of this cluster that returned first. The value was written before that return. */
  first: Running<Input, Output> | null;
  /** The operation of this cluster that was called last. The value was not overwritten before that call. */
  last: Running<Input, Output> | null;
  /** Null until the producer is known to have taken effect. */
  chain: Chain<Input, Output> | null;
  /** The value that replaced this one through a compare-and-set. */
  next: Cluster<Input, Output> | null;
}

/** A plain write and the values that followed it through compare-and-sets. No other value can come between them. */
export interface Chain<Input, Output> {
  /** In order. Clusters that no operation can observe anymore are dropped from the front. */
  clusters: Cluster<Input, Output>[];
  /** The dropped cluster with the latest call. */
  gone: Cluster<Input, Output> | null;
  /** The clusters with the earliest return and the latest call, including dropped ones. */
  first: Cluster<Input, Output>;
  last: Cluster<Input, Output>;
}

/** The latest time at which the value can have been written: -Infinity for the initial value, Infinity if unknown. */
export function firstReturn<I, O>({ producer, first }: Cluster<I, O>): number {
  if (producer === null) return Number.NEGATIVE_INFINITY;
  return first?.return ?? Number.POSITIVE_INFINITY;
}

/** The earliest time at which the value can have been overwritten. */
export function lastCall<I, O>({ last }: Cluster<I, O>): number {
  return last?.call ?? Number.NEGATIVE_INFINITY;
}

/** Two values, each of which must precede the other. */
export interface Conflict<Input, Output> {
  readonly left: Cluster<Input, Output>;
  readonly right: Cluster<Input, Output>;
}

/**
 * Finds a value in the chain of `changed` whose order relative to `changed` contradicts real time: an operation on the
 * later value returned before an operation on the earlier value was called.
 */
export function conflictWithin<I, O>(changed: Cluster<I, O>): Conflict<I, O> | null {
  const chain = changed.chain;
  if (!chain) return null;
  if (chain.gone && firstReturn(changed) < lastCall(chain.gone))
    return { left: chain.gone, right: changed };
  let isBefore = true;
  for (const other of chain.clusters) {
    if (other === changed) isBefore = false;
    else if (isBefore && firstReturn(changed) < lastCall(other))
      return { left: other, right: changed };
    else if (!isBefore && firstReturn(other) < lastCall(changed))
      return { left: changed, right: other };
  }
  return null;
}

/** True if real-time order requires each of the two chains to precede the other. */
export function contradict<I, O>(left: Chain<I, O>, right: Chain<I, O>): boolean {
  return (
    firstReturn(left.first) < lastCall(right.last) && firstReturn(right.first) < lastCall(left.last)
  );
}
