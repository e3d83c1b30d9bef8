import type { Value } from "../model.ts";
import {
  type Actions,
  CAS,
  DIFFERS,
  IMPOSSIBLE,
  INITIAL,
  NONE,
  READ,
  WRITE,
} from "../register/actions.ts";
import { NEVER, type Timeline } from "../timeline.ts";

export { NONE };

/**
 * The operations of one register, grouped by value. A cluster is a write or successful cas plus all reads of its value.
 * Arrays are indexed by value number and contain operation numbers.
 */
export interface Clusters {
  readonly values: readonly Value[];
  /** The operation that writes the value, or NONE. */
  readonly producer: Int32Array;
  /** For a value written by a cas, the value that it replaced. Otherwise NONE. */
  readonly source: Int32Array;
  /** The read of the value that returned first, or NONE. */
  readonly firstRead: Int32Array;
  /** The read of the value that was called last, or NONE. */
  readonly lastRead: Int32Array;
  /** Failed compare-and-sets that did not report the value they found, in call order. */
  readonly differing: readonly Differing[];
  /** All operations in call order, and their actions. */
  readonly members: ArrayLike<number>;
  readonly actions: Actions;
}

/** A failed cas that did not report the value it found, and the value that it expected. */
export interface Differing {
  readonly operation: number;
  readonly value: number;
}

export type Clustering =
  | { readonly kind: "clusters"; readonly clusters: Clusters }
  /** A value is written twice, so it is unknown which write a read observed. */
  | { readonly kind: "ambiguous" }
  /** An operation's output contradicts its input. */
  | { readonly kind: "impossible"; readonly operation: number }
  /** An operation that took effect observed a value that no operation writes. */
  | { readonly kind: "thin-air"; readonly operation: number; readonly value: Value };

/** @param members operation numbers in call order, parallel to `actions`. */
export function cluster(
  actions: Actions,
  { returnAt }: Timeline,
  members: ArrayLike<number>,
): Clustering {
  const { kind, value, from, values } = actions;
  const none = () => new Int32Array(values.length).fill(NONE);
  const [producer, source, firstRead, lastRead] = [none(), none(), none(), none()];
  const differing: Differing[] = [];
  let isAmbiguous = false;
  for (let i = 0; i < kind.length; i++) {
    const operation = members[i] as number;
    const number = value[i] as number;
    switch (kind[i]) {
      case READ: {
        const first = firstRead[number] as number;
        if (first === NONE || (returnAt[operation] as number) < (returnAt[first] as number))
          firstRead[number] = operation;
        lastRead[number] = operation;
        break;
      }
      case WRITE:
      case CAS:
        if (number === INITIAL || producer[number] !== NONE) isAmbiguous = true;
        producer[number] = operation;
        source[number] = from[i] as number;
        break;
      case DIFFERS:
        differing.push({ operation, value: number });
        break;
      case IMPOSSIBLE:
        return { kind: "impossible", operation };
    }
  }
  const clusters = { values, producer, source, firstRead, lastRead, differing, members, actions };
  return (
    findThinAir(clusters, returnAt) ??
    (isAmbiguous ? { kind: "ambiguous" } : { kind: "clusters", clusters })
  );
}

function findThinAir(
  { values, producer, firstRead, members, actions: { kind, from } }: Clusters,
  returnAt: Int32Array,
): Clustering | null {
  for (let number = INITIAL + 1; number < values.length; number++) {
    const read = firstRead[number] as number;
    if (read !== NONE && producer[number] === NONE)
      return { kind: "thin-air", operation: read, value: values[number] as Value };
  }
  for (let i = 0; i < kind.length; i++) {
    const found = from[i] as number;
    if (kind[i] !== CAS || found === INITIAL || producer[found] !== NONE) continue;
    const operation = members[i] as number;
    if (returnAt[operation] !== NEVER)
      return { kind: "thin-air", operation, value: values[found] as Value };
  }
  return null;
}
