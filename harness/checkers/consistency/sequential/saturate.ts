import { isGroundedRead } from "../register-history/columns.ts";
import { INITIAL, type RegisterHistory } from "../register-history/register-history.ts";
import { SessionWrites } from "../register-history/session-writes.ts";
import { type Edge, Order } from "./order.ts";

/** Inference stops at this many edges to limit memory. The edges found until then are still sound. */
const MOST_EDGES = 4_000_000;

export interface Saturation {
  readonly order: Order;
  /** The operations on or after a cycle. Empty if no contradiction was found. */
  readonly cyclic: readonly number[];
}

/**
 * Infers constraints on every sequential order of a history (Zennou, Bouajjani, Enea, Erradi 2019, "Gradual consistency
 * checking"). It starts from program order and reads-from, and applies two rules until a fixpoint. For a read r of
 * write w1, another write w2 to the same key cannot come between w1 and r, so:
 * - if w2 precedes r, then w2 precedes w1;
 * - if w1 precedes w2, then r precedes w2.
 *
 * The inference is sound but incomplete: a history without a cycle may still have no sequential order.
 */
export function saturate(history: RegisterHistory): Saturation {
  const order = new Order(history);
  const writes = new SessionWrites(history, order.columns);
  for (const { id, reads } of history.ops)
    if (reads !== null && reads >= 0)
      order.add({ from: reads, to: id, kind: "read-from", read: id, round: 0 });
  for (let round = 1; ; round++) {
    const cyclic = order.close();
    if (cyclic.length > 0) return { order, cyclic };
    const found = inferredEdges(order, writes, round);
    if (found.length === 0 || order.edges.length + found.length > MOST_EDGES)
      return { order, cyclic };
    for (const edge of found) order.add(edge);
  }
}

/** Only clocks that changed in the last round can produce new edges. */
function inferredEdges(order: Order, writes: SessionWrites, round: number): readonly Edge[] {
  const { columns, sessionCount, size } = order;
  const found: Edge[] = [];
  const moved = movedLists(order, writes);
  for (let read = 0; read < size; read++) {
    const version = columns.reads[read] as number;
    if (!isGroundedRead(version)) continue;
    const lists = (columns.key[read] as number) * sessionCount;
    for (let session = 0; session < sessionCount; session++) {
      const list = lists + session;
      if (version !== INITIAL && order.hasChanged(read, session)) {
        const isItself = columns.writes[read] === 1 && columns.session[read] === session;
        const from = writes.lastAmong(list, order.clock(read, session) - (isItself ? 1 : 0));
        if (from !== -1 && from !== version && !order.isBefore(from, version))
          found.push({ from, to: version, kind: "before-the-read", read, round });
      }
      if (moved[list] === 1) {
        const isAfter = (write: number): boolean =>
          version === INITIAL || (write !== version && order.isBefore(version, write));
        const to = writes.firstThat(list, isAfter, read);
        if (to !== -1 && !order.isBefore(read, to))
          found.push({ from: read, to, kind: "before-the-overwrite", read, round });
      }
    }
  }
  return found;
}

/** By list: 1 if one of its writes gained a predecessor in the last round. */
function movedLists(order: Order, writes: SessionWrites): Uint8Array {
  const isMoved = (write: number): boolean => hasMoved(order, write);
  return new Uint8Array(writes.listCount).map((_, list) => (writes.some(list, isMoved) ? 1 : 0));
}

function hasMoved(order: Order, id: number): boolean {
  for (let session = 0; session < order.sessionCount; session++)
    if (order.hasChanged(id, session)) return true;
  return false;
}
