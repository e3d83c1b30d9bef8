import { assert } from "../../../core/assert.ts";
import { partitionPoint } from "../../../core/values/binary-search.ts";
import { topological } from "../../graph/topological.ts";
import { CommitOrder } from "./commit-order.ts";
import { type Committed, INITIAL } from "./committed.ts";

/**
 * Adds the constraints of causal consistency: a transaction sees the writes of its causal past, or newer ones (Biswas
 * and Enea, OOPSLA 2019). Uses AWDIT's algorithm (Møldrup and Pavlogiannis, PLDI 2025): vector clocks, and only each
 * session's last write of the key in the reader's past. O(n k log n) for n operations in k sessions. Session order and
 * reads-from must be acyclic.
 */
export function addCausalConstraints(history: Committed, order: CommitOrder): void {
  const known = new CommitOrder(history);
  const sorted = topological(known);
  assert("order" in sorted, "sessions and reads have no cycle");
  const writers = writersByKey(history);
  const clocks = new Clocks(history, known);
  const { readFrom, readKey, readStart } = history;
  for (const reader of sorted.order) {
    if (reader === INITIAL) continue;
    const past = clocks.pastOf(reader);
    for (let r = readStart[reader] as number; r < (readStart[reader + 1] as number); r++)
      for (const group of writers[readKey[r] as number] ?? []) {
        const last = lastWithin(history, group, past[group.session] as number);
        if (last !== INITIAL && last !== readFrom[r])
          constrainOnce(order, group, last, readFrom[r] as number, r);
      }
    clocks.leave(reader);
  }
}

/** The transactions of one session that wrote one key, in the order of the session. */
interface KeyWriters {
  readonly session: number;
  readonly writers: number[];
  /** How many of the writers were in the causal past at the last lookup. */
  seen: number;
  /** The last constraint added. Many readers see the same version after the same writes, so it often repeats. */
  writer: number;
  overwriter: number;
}

function writersByKey(history: Committed): readonly (readonly KeyWriters[])[] {
  const { keyCount, sessions, writeKey, writeStart } = history;
  const groups: KeyWriters[][] = Array.from({ length: keyCount }, () => []);
  for (const [session, ids] of sessions.entries())
    for (const writer of ids)
      for (let w = writeStart[writer] as number; w < (writeStart[writer + 1] as number); w++) {
        const ofKey = groups[writeKey[w] as number] as KeyWriters[];
        const last = ofKey.at(-1);
        if (last?.session === session) last.writers.push(writer);
        else ofKey.push({ session, writers: [writer], seen: 0, writer: -1, overwriter: -1 });
      }
  return groups;
}

/** The last writer at or before this position in the session, or the initial transaction. */
function lastWithin({ placeOf }: Committed, group: KeyWriters, place: number): number {
  const { writers } = group;
  const isWithin = (i: number): boolean => (placeOf[writers[i] as number] as number) <= place;
  const { seen } = group;
  const isSame = (seen === 0 || isWithin(seen - 1)) && (seen === writers.length || !isWithin(seen));
  if (!isSame) group.seen = partitionPoint(0, writers.length, isWithin);
  return group.seen === 0 ? INITIAL : (writers[group.seen - 1] as number);
}

function constrainOnce(
  order: CommitOrder,
  group: KeyWriters,
  writer: number,
  overwriter: number,
  read: number,
): void {
  if (group.writer === writer && group.overwriter === overwriter) return;
  group.writer = writer;
  group.overwriter = overwriter;
  order.demand(writer, overwriter, read);
}

/**
 * Vector clocks: by session, the position of its last transaction in the causal past. A clock's memory is reused once
 * all direct successors of its transaction have been processed.
 */
class Clocks {
  readonly #history: Committed;
  readonly #clocks: (Int32Array | undefined)[];
  readonly #waiting: Int32Array;
  readonly #free: Int32Array[] = [];

  constructor(history: Committed, known: CommitOrder) {
    const { transactionCount } = history;
    this.#history = history;
    this.#clocks = new Array<Int32Array | undefined>(transactionCount).fill(undefined);
    this.#waiting = new Int32Array(transactionCount);
    for (let each = 0; each < transactionCount; each++)
      known.forEach(each, () => {
        this.#waiting[each] = (this.#waiting[each] as number) + 1;
      });
  }

  /** The causal past of a transaction, excluding itself. `leave` must have been called for its predecessors. */
  pastOf(transaction: number): Int32Array {
    const { placeOf, readFrom, readStart, sessionOf, sessions } = this.#history;
    const clock = this.#free.pop()?.fill(0) ?? new Int32Array(sessions.length);
    this.#clocks[transaction] = clock;
    const session = sessions[sessionOf[transaction] as number];
    const previous = session?.[(placeOf[transaction] as number) - 2];
    if (previous !== undefined) this.#join(clock, previous);
    const end = readStart[transaction + 1] as number;
    for (let r = readStart[transaction] as number; r < end; r++)
      if (readFrom[r] !== INITIAL) this.#join(clock, readFrom[r] as number);
    return clock;
  }

  /** Adds the transaction to its own clock, so that it is in the past of its successors. */
  leave(transaction: number): void {
    const { placeOf, sessionOf } = this.#history;
    const clock = this.#clocks[transaction];
    if (clock === undefined) return;
    clock[sessionOf[transaction] as number] = placeOf[transaction] as number;
    if (this.#waiting[transaction] === 0) this.#release(transaction, clock);
  }

  #join(clock: Int32Array, before: number): void {
    const other = this.#clocks[before];
    assert(other !== undefined, "a clock is kept until all its successors are processed");
    for (let s = 0; s < clock.length; s++)
      if ((other[s] as number) > (clock[s] as number)) clock[s] = other[s] as number;
    this.#waiting[before] = (this.#waiting[before] as number) - 1;
    if (this.#waiting[before] === 0) this.#release(before, other);
  }

  #release(transaction: number, clock: Int32Array): void {
    this.#clocks[transaction] = undefined;
    this.#free.push(clock);
  }
}
