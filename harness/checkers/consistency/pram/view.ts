import { firstIndexWhere } from "../../../core/values/binary-search.ts";
import { INITIAL } from "../register-history/register-history.ts";
import type { BaseOrder } from "./base-order.ts";

/** Marks a write that is not in the past of anything that the session read. */
export const NEVER_SEEN = 0x7fff_ffff;

/** Why the session must have a write in its past at some place. */
export interface Cause {
  /** The operation of the session that read `read`. */
  readonly reader: number;
  /** The write that was read there. */
  readonly read: number;
  /** Another write to the key that the session had already seen, which must precede `read`. Null for a direct read. */
  readonly overwritten: number | null;
  /** Why `overwritten` had been seen when `reader` ran. */
  readonly whySeen: number | null;
  /** The cause that placed `read` at its position. */
  readonly whyRead: number | null;
}

/** The constraints on the order of all writes, as seen by one session. */
export interface View {
  readonly session: number;
  /** By write: the position in the session of the first operation that has the write in its past. */
  readonly seenAt: Int32Array;
  /** By write: the number of the cause in `causes`; -1 for the session's own. */
  readonly causeOf: Int32Array;
  readonly causes: readonly Cause[];
  /** By key: the writes that the session read, each with the last operation that read it. */
  readonly lastReads: ReadonlyMap<number, ReadonlyMap<number, number>>;
  readonly broken: Broken | null;
}

export type Broken =
  /** `reader` read the initial value although the write `seen` was in its past. */
  | { readonly kind: "initial"; readonly reader: number; readonly seen: number }
  /** The session's write `own` would have to precede earlier operations of the same session. */
  | { readonly kind: "too-early"; readonly own: number };

/**
 * Computes which writes must be in the past of each operation of one session, given the base order and its reads. The
 * result is the least fixpoint of this rule: a write that was seen before a read of another write to the same key
 * precedes that other write. This is the happened-before relation of Bouajjani et al. (POPL 2017). A session's reads
 * are totally ordered, so it suffices to store the position at which each write enters the session's past.
 * @param seenAt scratch space with one element per operation.
 */
export function viewOf(
  base: BaseOrder,
  session: number,
  seenAt: Int32Array,
  causeOf: Int32Array,
): View {
  seenAt.fill(NEVER_SEEN);
  causeOf.fill(-1);
  const builder = new ViewBuilder(base, session, seenAt, causeOf);
  builder.readAll();
  const broken = builder.saturate() ?? builder.initialReadBroken();
  const { causes, lastReads } = builder;
  return { session, seenAt, causeOf, causes, lastReads, broken };
}

class ViewBuilder {
  readonly causes: Cause[] = [];
  readonly lastReads = new Map<number, Map<number, number>>();
  readonly #base: BaseOrder;
  readonly #session: number;
  readonly #seenAt: Int32Array;
  readonly #causeOf: Int32Array;
  /** By key: the first position at which new writes became visible since the key was last processed. */
  readonly #dirtyFrom = new Map<number, number>();

  constructor(base: BaseOrder, session: number, seenAt: Int32Array, causeOf: Int32Array) {
    this.#base = base;
    this.#session = session;
    this.#seenAt = seenAt;
    this.#causeOf = causeOf;
  }

  get #ids(): readonly number[] {
    return this.#base.history.sessions[this.#session] as readonly number[];
  }

  /** Records the writes that each operation reads or performs directly. */
  readAll(): void {
    const { key, reads, writes } = this.#base.columns;
    for (const [place, id] of this.#ids.entries()) {
      const read = reads[id] as number;
      if (read >= 0) {
        const whyNot = { overwritten: null, whySeen: null, whyRead: null };
        this.#see(read, place, { reader: id, read, ...whyNot });
        const lastReads = this.lastReads.get(key[id] as number) ?? new Map<number, number>();
        this.lastReads.set(key[id] as number, lastReads.set(read, id));
      }
      if (writes[id] === 1) {
        this.#markDirty(key[id] as number, place);
        this.#seenAt[id] = Math.min(this.#seenAt[id] as number, place);
      }
    }
  }

  saturate(): Broken | null {
    const { place } = this.#base.columns;
    for (const [key, from] of this.#dirtyFrom) {
      this.#dirtyFrom.delete(key);
      for (const [read, reader] of this.lastReads.get(key) ?? [])
        if ((place[reader] as number) >= from) this.#order(key, read, reader);
    }
    return this.#tooEarly();
  }

  #markDirty(key: number, place: number): void {
    const from = this.#dirtyFrom.get(key);
    if (from === undefined || place < from) this.#dirtyFrom.set(key, place);
  }

  /** All writes to a key that were seen before `reader` come before `read`. */
  #order(key: number, read: number, reader: number): void {
    const { columns, writesTo } = this.#base;
    const until = columns.place[reader] as number;
    for (const byKey of writesTo) {
      const writes = byKey.get(key);
      if (writes === undefined) continue;
      const write = lastSeen(writes, this.#seenAt, until, reader);
      if (write === null || write === read) continue;
      const place = this.#seenAt[read] as number;
      if ((this.#seenAt[write] as number) <= place) continue;
      const whySeen = this.#causeOf[write] as number;
      const whyRead = this.#causeOf[read] as number;
      this.#see(write, place, { reader, read, overwritten: write, whySeen, whyRead });
    }
  }

  /** A write and its past are in the past of the session from `place` on. */
  #see(write: number, place: number, cause: Cause): void {
    const { columns, countBefore, reachesOthers, writes } = this.#base;
    const number = this.causes.push(cause) - 1;
    const own = columns.session[write] as number;
    const [first, end] = reachesOthers ? [0, writes.length] : [own, own + 1];
    for (let session = first; session < end; session++)
      this.#lower(session, countBefore(write, session), place, number);
  }

  #lower(session: number, count: number, place: number, cause: number): void {
    const writes = this.#base.writes[session] as Int32Array;
    const { key } = this.#base.columns;
    for (let at = count - 1; at >= 0; at--) {
      const write = writes[at] as number;
      if ((this.#seenAt[write] as number) <= place) return;
      this.#seenAt[write] = place;
      this.#causeOf[write] = cause;
      this.#markDirty(key[write] as number, place);
    }
  }

  #tooEarly(): Broken | null {
    const { columns, writes } = this.#base;
    for (const own of writes[this.#session] as Int32Array)
      if ((this.#seenAt[own] as number) < (columns.place[own] as number))
        return { kind: "too-early", own };
    return null;
  }

  initialReadBroken(): Broken | null {
    const { columns, writesTo } = this.#base;
    const lastInitialReads = new Map<number, number>();
    for (const id of this.#ids)
      if (columns.reads[id] === INITIAL) lastInitialReads.set(columns.key[id] as number, id);
    for (const [key, reader] of lastInitialReads)
      for (const byKey of writesTo) {
        const seen = byKey.get(key)?.[0];
        if (seen === undefined || seen === reader) continue;
        if ((this.#seenAt[seen] as number) <= (columns.place[reader] as number))
          return { kind: "initial", reader, seen };
      }
    return null;
  }
}

/**
 * Returns the last of `writes`, other than `except`, that the session had seen at `place`. Seen writes form a prefix.
 */
export function lastSeen(
  writes: Int32Array,
  seenAt: Int32Array,
  place: number,
  except: number,
): number | null {
  let low = firstIndexWhere(
    0,
    writes.length,
    (at) => (seenAt[writes[at] as number] as number) > place,
  );
  if (low > 0 && writes[low - 1] === except) low--;
  return low === 0 ? null : (writes[low - 1] as number);
}
