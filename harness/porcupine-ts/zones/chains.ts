import type { Value } from "../model.ts";
import { INITIAL, NONE } from "../register/actions.ts";
import { NEVER, type Timeline } from "../timeline.ts";
import type { Clusters } from "./clusters.ts";

/** Before the first position of any timeline. */
export const ALWAYS_BEFORE = -1;

/**
 * A sequence of clusters in which each value is replaced by the next through a cas, so they must be adjacent in any
 * linearization. If its first return precedes its last call, the chain occupies the register for that whole interval (a
 * forward zone). Otherwise it fits at any instant between the last call and the first return (a backward zone).
 */
export interface Chain {
  readonly firstReturnAt: number;
  /** NONE for the initial value, which precedes all operations. */
  readonly firstReturn: number;
  readonly lastCallAt: number;
  readonly lastCall: number;
}

/** All chains of a register, as arrays indexed by chain number. */
export interface Chains {
  readonly count: number;
  /** The number of the first value. */
  readonly head: Int32Array;
  readonly firstReturn: Int32Array;
  readonly firstReturnAt: Int32Array;
  readonly lastCall: Int32Array;
  readonly lastCallAt: Int32Array;
}

/** Operation `early` returned before `late` was called, but must be linearized after it. */
export interface Inversion {
  readonly kind: "inversion";
  readonly early: number;
  readonly late: number;
}

/** A violation found while linking values into chains, such as two compare-and-sets that replaced the same value. */
export type Broken =
  | Inversion
  | { readonly kind: "taken-twice"; readonly value: number; readonly by: readonly [number, number] }
  | { readonly kind: "cycle"; readonly value: number }
  | { readonly kind: "thin-air"; readonly operation: number; readonly value: Value };

/** By value number: whether the value was definitely written, and which value replaced it through a cas. */
export interface Links {
  readonly live: Uint8Array;
  readonly successor: Int32Array;
  /** The violation found, if any. The arrays are then incomplete. */
  readonly broken: Broken | null;
}

/**
 * Finds the values that were definitely written: those that were read, written by an operation that returned, or
 * replaced by the cas that wrote another such value. Any other write or cas never returned and need not have taken
 * effect, so it is omitted.
 */
export function link(clusters: Clusters, timeline: Timeline): Links {
  const { values, producer, source, firstRead } = clusters;
  const live = new Uint8Array(values.length);
  const successor = new Int32Array(values.length).fill(NONE);
  live[INITIAL] = 1;
  for (let start = 1; start < values.length; start++) {
    const operation = producer[start] as number;
    if (operation === NONE) continue;
    if (timeline.returnAt[operation] === NEVER && firstRead[start] === NONE) continue;
    for (let value = start; !live[value]; ) {
      live[value] = 1;
      const from = source[value] as number;
      if (from === NONE) break;
      const swap = producer[value] as number;
      if (from !== INITIAL && producer[from] === NONE) {
        const broken = { kind: "thin-air", operation: swap, value: values[from] as Value } as const;
        return { live, successor, broken };
      }
      const other = successor[from] as number;
      if (other !== NONE) {
        const by = [producer[other] as number, swap] as const;
        return { live, successor, broken: { kind: "taken-twice", value: from, by } };
      }
      successor[from] = value;
      value = from;
    }
  }
  return { live, successor, broken: null };
}

/** Walks each chain and computes its zone. */
export function chainsOf(
  clusters: Clusters,
  { live, successor }: Links,
  timeline: Timeline,
): Chains | Broken {
  const heads = headsOf(clusters, live);
  const arrayOf = () => new Int32Array(heads.length);
  const chains = {
    count: heads.length,
    head: heads,
    firstReturn: arrayOf(),
    firstReturnAt: arrayOf(),
    lastCall: arrayOf(),
    lastCallAt: arrayOf(),
  };
  const reached = new Uint8Array(live.length);
  for (let number = 0; number < heads.length; number++) {
    const inversion = walk(chains, number, clusters, successor, timeline, reached);
    if (inversion) return inversion;
  }
  for (let value = 0; value < live.length; value++) {
    if (live[value] === 1 && reached[value] === 0) return { kind: "cycle", value };
  }
  return chains;
}

export function chainAt(chains: Chains, number: number): Chain {
  return {
    firstReturn: chains.firstReturn[number] as number,
    firstReturnAt: chains.firstReturnAt[number] as number,
    lastCall: chains.lastCall[number] as number,
    lastCallAt: chains.lastCallAt[number] as number,
  };
}

function headsOf({ source }: Clusters, live: Uint8Array): Int32Array {
  let count = 0;
  const heads = new Int32Array(live.length);
  for (let value = 0; value < live.length; value++) {
    if (live[value] === 1 && source[value] === NONE) heads[count++] = value;
  }
  return heads.subarray(0, count);
}

/**
 * Only two reads of each value matter: the first to return, which may have returned before an operation that must
 * precede it was called, and the last to be called.
 */
function walk(
  chains: Chains,
  number: number,
  { producer, firstRead, lastRead }: Clusters,
  successor: Int32Array,
  { callAt, returnAt }: Timeline,
  reached: Uint8Array,
): Inversion | null {
  const head = chains.head[number] as number;
  let firstReturn = NONE;
  let firstReturnAt = head === INITIAL ? ALWAYS_BEFORE : NEVER;
  let lastCall = NONE;
  let lastCallAt = ALWAYS_BEFORE;
  for (let value = head; value !== NONE; value = successor[value] as number) {
    reached[value] = 1;
    for (let step = 0; step < 2; step++) {
      const early = (step === 0 ? producer : firstRead)[value] as number;
      if (early === NONE) continue;
      const end = returnAt[early] as number;
      if (end < lastCallAt) return { kind: "inversion", early, late: lastCall };
      if (end < firstReturnAt) {
        firstReturnAt = end;
        firstReturn = early;
      }
      const late = step === 0 ? early : (lastRead[value] as number);
      if ((callAt[late] as number) <= lastCallAt) continue;
      lastCallAt = callAt[late] as number;
      lastCall = late;
    }
  }
  chains.firstReturn[number] = firstReturn;
  chains.firstReturnAt[number] = firstReturnAt;
  chains.lastCall[number] = lastCall;
  chains.lastCallAt[number] = lastCallAt;
  return null;
}
