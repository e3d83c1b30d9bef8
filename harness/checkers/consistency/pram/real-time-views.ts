import { type Columns, NO_READ } from "../register-history/columns.ts";
import { INITIAL, type RegisterHistory } from "../register-history/register-history.ts";

const NEVER = 0x7fff_ffff;

/**
 * A fast path that shows a session's view to be valid when real-time order explains its reads.
 *
 * It considers all writes and one session's reads. A write's deadline is its completion or the first completed read of
 * its value, whichever is earlier. If this subhistory is linearizable with those deadlines, the linearization preserves
 * program order and causality, so the view is valid for any base order built from them. One stale read affects one
 * session, so this pass clears all other sessions and leaves only that one to the fixpoint in `view.ts`.
 *
 * Linearizability is decided per key with zones (Gibbons and Korach 1997), and the writes are sorted by deadline once
 * for all sessions. The fast path does not apply to histories that contain a compare-and-set.
 */
export class RealTimeViews {
  readonly #history: RegisterHistory;
  readonly #columns: Columns;
  /** Null if the fast path does not apply. */
  readonly #writes: readonly KeyWrites[] | null;
  /** By write: when the current session last invoked a read of it, or -1. */
  readonly #lastReadCall: Int32Array;

  constructor(history: RegisterHistory, columns: Columns) {
    this.#history = history;
    this.#columns = columns;
    this.#writes = writesByDeadline(history, columns);
    this.#lastReadCall = new Int32Array(history.ops.length).fill(-1);
  }

  /** Whether real-time order explains this session's reads. `false` is inconclusive. */
  explains(session: number): boolean {
    if (this.#writes === null) return false;
    const emptyUntil = this.#noteReads(session);
    const isExplained = this.#writes.every((writes, key) =>
      areZonesApart(writes, this.#lastReadCall, emptyUntil.get(key) ?? -1),
    );
    this.#forgetReads(session);
    return isExplained;
  }

  /** @returns by key, when the session last invoked a read that returned the initial value. */
  #noteReads(session: number): ReadonlyMap<number, number> {
    const { key, reads } = this.#columns;
    const emptyUntil = new Map<number, number>();
    for (const id of this.#history.sessions[session] ?? []) {
      const { callLine = 0 } = this.#history.ops[id] ?? {};
      const writer = reads[id] as number;
      if (writer >= 0) this.#lastReadCall[writer] = callLine;
      else if (writer === INITIAL) emptyUntil.set(key[id] as number, callLine);
    }
    return emptyUntil;
  }

  #forgetReads(session: number): void {
    for (const id of this.#history.sessions[session] ?? []) {
      const writer = this.#columns.reads[id] as number;
      if (writer >= 0) this.#lastReadCall[writer] = -1;
    }
  }
}

/** The writes to one key in the order of their deadlines. */
interface KeyWrites {
  readonly ids: Int32Array;
  readonly calls: Int32Array;
  readonly deadlines: Int32Array;
}

/** @returns null where there is a compare-and-set, or a value that was read before its write was called. */
function writesByDeadline(
  { keys, ops }: RegisterHistory,
  { key, reads, writes }: Columns,
): readonly KeyWrites[] | null {
  const deadlines = Int32Array.from(ops, ({ returnLine }) => Math.min(returnLine, NEVER));
  for (const { id, returnLine } of ops) {
    const writer = reads[id] as number;
    if (writes[id] === 1 && writer !== NO_READ) return null;
    if (writer < 0) continue;
    deadlines[writer] = Math.min(deadlines[writer] as number, returnLine);
    if (returnLine < (ops[writer]?.callLine ?? 0)) return null;
  }
  const byKey: number[][] = keys.map(() => []);
  for (const { id } of ops) if (writes[id] === 1) byKey[key[id] as number]?.push(id);
  return byKey.map((group) => {
    const ids = Int32Array.from(group).sort(
      (a, b) => (deadlines[a] as number) - (deadlines[b] as number),
    );
    return {
      ids,
      calls: ids.map((id) => ops[id]?.callLine ?? 0),
      deadlines: ids.map((id) => deadlines[id] as number),
    };
  });
}

/**
 * Whether no two writes to a key must be current at the same time. A write is current from its deadline until its last
 * read is invoked (a forward zone). A write that is not read after its deadline must take effect between its invocation
 * and its deadline (a backward zone).
 */
function areZonesApart(
  { calls, deadlines, ids }: KeyWrites,
  lastReadCall: Int32Array,
  emptyUntil: number,
): boolean {
  let currentFrom = -1;
  let currentUntil = emptyUntil;
  for (let at = 0; at < ids.length; at++) {
    const call = calls[at] as number;
    const deadline = deadlines[at] as number;
    const lastRead = lastReadCall[ids[at] as number] as number;
    if (deadline < lastRead) {
      if (deadline < currentUntil) return false;
      currentFrom = deadline;
      currentUntil = lastRead;
    } else if (deadline < currentUntil && Math.max(call, lastRead) > currentFrom) {
      return false;
    }
  }
  return true;
}
