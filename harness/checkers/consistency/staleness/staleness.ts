import { NS_PER_MS } from "../../../core/ids.ts";
import { countBelow } from "../../../core/values/binary-search.ts";
import type { Json, JsonObject } from "../../../core/values/json.ts";
import { text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { describeOp } from "../register-history/describe-op.ts";
import { findingOf } from "../register-history/model-result.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
  THIN_AIR,
} from "../register-history/register-history.ts";
import { type KeyWrites, writesByKey, writtenBy } from "../regular/key-writes.ts";
import { quantiles } from "./quantiles.ts";

/** Lower bounds on the staleness of one read. */
export interface ReadStaleness {
  readonly read: RegisterOp;
  /** The number of newer versions that precede the read in every real-time order. */
  readonly versions: number;
  /** The time from the completion of the first overwrite to the read's invocation. 0 if not known to be stale. */
  readonly ms: number;
  /** That first overwrite. */
  readonly overwrittenBy: RegisterOp | null;
}

export interface Staleness {
  /** The number of reads measured, which excludes thin-air reads. */
  readonly reads: number;
  readonly stale: number;
  /** Quantiles of {@link ReadStaleness.versions} and {@link ReadStaleness.ms}. Null if there are no reads. */
  readonly versions: JsonObject | null;
  readonly ms: JsonObject | null;
  /** The stalest read by versions and the stalest by time, with explanations. */
  readonly worst: readonly Finding[];
}

/**
 * Computes lower bounds on staleness from real time alone. A write definitely overwrote version v before a read if it
 * was invoked after v's write completed, and completed before the read was invoked.
 * `versions` counts such writes: the k - 1 of k-atomicity (Aiyer, Alvisi, Bazzi 2005; Golab, Li, Shah 2011).
 * `ms` is the time from the first such completion to the read: the delta of delta-atomicity (Golab et al. 2011).
 */
export function measureStaleness(history: RegisterHistory): Staleness {
  const measured = stalenessOfReads(history);
  const worst = [
    stalest(measured, ({ versions }) => versions),
    stalest(measured, ({ ms }) => ms),
  ].filter((one) => one !== null);
  return {
    reads: measured.length,
    stale: measured.filter(({ versions }) => versions > 0).length,
    versions: quantiles(measured.map(({ versions }) => versions)),
    ms: quantiles(measured.map(({ ms }) => ms)),
    worst: [...new Set(worst)].map((one) => explain(history, one)),
  };
}

/** The staleness of each read, key by key. */
export function stalenessOfReads(history: RegisterHistory): readonly ReadStaleness[] {
  const reads: RegisterOp[][] = history.keys.map(() => []);
  for (const op of history.ops)
    if (op.reads !== null && op.reads !== THIN_AIR) reads[op.key]?.push(op);
  return writesByKey(history).flatMap((writes, key) =>
    measureKey(history, writes, reads[key] ?? []),
  );
}

/** Processes reads in invocation order, and keeps the invocations of completed writes in a Fenwick tree. */
function measureKey(
  history: RegisterHistory,
  writes: KeyWrites,
  reads: readonly RegisterOp[],
): readonly ReadStaleness[] {
  const { returned } = writes;
  const byCall = returned.toSorted((a, b) => a.callLine - b.callLine);
  const calls = Float64Array.from(byCall, ({ callLine }) => callLine);
  const firstReturned = suffixFirst(byCall);
  const counts = new CountTree(calls.length);
  let inTree = 0;
  return reads.map((read) => {
    for (; (returned[inTree]?.returnLine ?? Infinity) < read.callLine; inTree++)
      counts.add(countBelow(calls, returned[inTree]?.callLine ?? 0));
    const newerFrom = countBelow(calls, writtenBy(history, read.reads ?? INITIAL));
    const versions = inTree - counts.below(newerFrom);
    const overwrittenBy = versions === 0 ? null : (firstReturned[newerFrom] ?? null);
    const ns = overwrittenBy === null ? 0 : read.callNs - overwrittenBy.returnNs;
    return { read, versions, ms: ns / NS_PER_MS, overwrittenBy };
  });
}

/** Element n is the write that completed first among `writes[n..]`. */
function suffixFirst(writes: readonly RegisterOp[]): readonly RegisterOp[] {
  const first = [...writes];
  for (let at = writes.length - 2; at >= 0; at--) {
    const [own, next] = [first[at] as RegisterOp, first[at + 1] as RegisterOp];
    if (next.returnLine < own.returnLine) first[at] = next;
  }
  return first;
}

/** A Fenwick tree (Fenwick 1994): counts by position, with prefix sums. */
class CountTree {
  readonly #sums: Int32Array;

  constructor(size: number) {
    this.#sums = new Int32Array(size + 1);
  }

  add(place: number): void {
    for (let at = place + 1; at < this.#sums.length; at += at & -at)
      this.#sums[at] = (this.#sums[at] ?? 0) + 1;
  }

  below(place: number): number {
    let sum = 0;
    for (let at = place; at > 0; at -= at & -at) sum += this.#sums[at] ?? 0;
    return sum;
  }
}

function stalest(
  measured: readonly ReadStaleness[],
  figure: (one: ReadStaleness) => number,
): ReadStaleness | null {
  let worst: ReadStaleness | null = null;
  for (const one of measured) if (figure(one) > (worst === null ? 0 : figure(worst))) worst = one;
  return worst;
}

function explain(
  history: RegisterHistory,
  { read, versions, ms, overwrittenBy }: ReadStaleness,
): Finding {
  const writer = history.ops[read.reads ?? INITIAL];
  const involved = [writer, overwrittenBy, read].filter((op) => op !== undefined && op !== null);
  const steps = [
    ...(writer === undefined ? [] : [describeOp(history, writer)]),
    ...(overwrittenBy === null ? [] : [text`then ${describeOp(history, overwrittenBy)}`]),
    text`then ${describeOp(history, read)}: stale by at least ${versions} versions and ${msText(ms)} ms`,
  ];
  return findingOf(history, "stale-read", involved, steps);
}

/** Formats milliseconds for display: as an integer, or with two significant digits below 10. */
export function msText(ms: Json | undefined): string {
  const value = Number(ms);
  return String(value < 10 ? Number(value.toPrecision(2)) : Math.round(value));
}
