import type { VisibilityRule } from "../complete/rules.ts";
import { RW, WR, WW } from "../graph/graph.ts";
import { type Constraints, detailOf, type Step } from "./constraints.ts";
import type { GrowingOrder } from "./growing-order.ts";
import { unexplainedRead } from "./open-reads.ts";
import { forEachReader, isKnownOrder } from "./part.ts";

/** Why the current order is not valid. */
export type Violation =
  /** Two versions of a key, in their current order. An edge that this order implies points backward. */
  | { readonly versions: readonly [first: number, second: number] }
  /** A read missed a write that is visible to it. */
  | { readonly cycle: readonly Step[] }
  /** No version explains an open read. See {@link unexplainedRead}. */
  | { readonly unexplained: readonly Step[] };

type Visibility = Pick<VisibilityRule, "isTransitive" | "scope"> & {
  readonly edges: readonly ("wr" | "ww" | "rw")[];
};

/** Under update serializability, a read-only transaction sees everything that the writers it saw depend on. */
const READ_ONLY: Visibility = { scope: "all", edges: ["wr", "ww", "rw"], isTransitive: true };

/**
 * Executes the transactions in the current order, up to the first violation. Whether a transaction violates the rule depends
 * only on those before it, so after a change the replay resumes at the first position that changed. A replay that reaches the end
 * proves that the rule holds.
 */
export class Replay {
  readonly #constraints: Constraints;
  readonly #order: GrowingOrder;
  readonly #visibility: Visibility | null;
  readonly #ordersWriters: boolean;
  /** By key: its versions so far, starting with the initial one. */
  readonly #chains: number[][];
  /** By version: its index in its chain. */
  readonly #places: Int32Array;
  /** All versions written so far. */
  readonly #written: number[] = [];
  /** By position: the length of `#written` before it. */
  readonly #writtenBefore: Int32Array;
  #position = 0;

  constructor(constraints: Constraints, order: GrowingOrder) {
    const { part, rule } = constraints;
    this.#constraints = constraints;
    this.#order = order;
    this.#visibility = "scope" in rule ? rule : rule.cycles === "updates" ? READ_ONLY : null;
    this.#ordersWriters = "cycles" in rule && rule.cycles === "snapshot";
    this.#chains = Array.from({ length: part.keyCount }, (_, key) => [part.accessCount + key]);
    this.#places = new Int32Array(part.accessCount + part.keyCount);
    this.#writtenBefore = new Int32Array(order.vertices.length);
  }

  /** Executes one more vertex. Returns its violation, or whether any vertex is left. */
  advance(): Violation | boolean {
    this.#rewind();
    const constraints = this.#constraints;
    const vertex = this.#order.vertices[this.#position];
    if (vertex === undefined) return false;
    this.#writtenBefore[this.#position] = this.#written.length;
    this.#order.work++;
    if (vertex < constraints.transactionVertices) {
      const transaction = constraints.transactionOf(vertex);
      const violation =
        (vertex === constraints.snapshotOf(transaction) ? this.#read(transaction) : null) ??
        (vertex === constraints.commitOf(transaction) ? this.#commit(transaction) : null);
      if (violation !== null) return violation;
    }
    this.#position++;
    return true;
  }

  #rewind(): void {
    const { firstChanged } = this.#order;
    this.#order.firstChanged = Infinity;
    if (firstChanged >= this.#position) return;
    this.#position = firstChanged;
    while (this.#written.length > (this.#writtenBefore[firstChanged] as number))
      this.#chainOf(this.#written.pop() as number).pop();
  }

  #read(reader: number): Violation | null {
    const { open, starts, versions } = this.#constraints.part;
    for (let read = starts[reader] as number; read < (starts[reader + 1] as number); read++) {
      const version = versions[read] as number;
      if (version === read) continue;
      const missed = this.#chainOf(read)[(this.#places[version] as number) + 1];
      if (missed === undefined) continue;
      if (this.#constraints.readsLatest(reader)) return { versions: [version, missed] };
      const cycle = this.#visibility && this.#visibleMiss(this.#visibility, read, missed);
      if (cycle !== null) return { cycle };
    }
    for (
      let read = open.starts[reader] as number;
      read < (open.starts[reader + 1] as number);
      read++
    ) {
      const unexplained = unexplainedRead(
        this.#constraints,
        read,
        this.#chainOf(read),
        this.#places,
      );
      this.#order.work += unexplained?.length ?? 0;
      if (unexplained !== null) return { unexplained };
    }
    return null;
  }

  #commit(writer: number): Violation | null {
    const { accessCount, starts, versions } = this.#constraints.part;
    const [first, end] = [starts[writer] as number, starts[writer + 1] as number];
    const snapshot = this.#order.positions[this.#constraints.snapshotOf(writer)] as number;
    for (let write = first; this.#ordersWriters && write < end; write++) {
      const last = this.#chainOf(write).at(-1) as number;
      if (versions[write] === write && last < accessCount && this.#positionOf(last) > snapshot)
        return { versions: [last, write] };
    }
    for (let write = first; write < end; write++) {
      if (versions[write] !== write) continue;
      this.#places[write] = this.#chainOf(write).push(write) - 1;
      this.#written.push(write);
    }
    return null;
  }

  /**
   * Searches the transactions that are visible to a read for a writer of its key, back to the first write that it missed. Returns
   * the rw edge to that writer and the path that makes it visible. A transaction has one vertex under these rules.
   */
  #visibleMiss(rule: Visibility, read: number, missed: number): readonly Step[] | null {
    const { keys, owners, starts, versions } = this.#constraints.part;
    const reader = owners[read] as number;
    const floor = this.#positionOf(missed);
    /** By visible transaction: the next edge on its path to the reader. */
    const paths = new Map<number, Step>();
    const queue = [reader];
    const visit = (step: Step) => {
      if (paths.has(step.from)) return;
      paths.set(step.from, step);
      queue.push(step.from);
    };
    const search = { rule, floor, visit, visitedUpTo: new Map<number, number>() };
    for (const each of queue)
      for (let access = starts[each] as number; access < (starts[each + 1] as number); access++) {
        this.#order.work += 4;
        const isSameKey = keys[access] === keys[read];
        if (each !== reader && isSameKey && versions[access] === access) {
          const detail = detailOf(RW, read);
          const cycle = [this.#step(reader, each, detail, versions[read] as number, access)];
          for (let step = paths.get(each); step !== undefined; step = paths.get(step.to))
            cycle.push(step);
          return cycle;
        }
        const isInScope =
          rule.scope === "all" || (rule.scope === "earlier" ? access < read : isSameKey);
        if (each === reader ? isInScope : rule.isTransitive)
          this.#edgesInto(access, each === reader, search);
      }
    return null;
  }

  /** Visits the edges by which an access makes transactions visible, from position `floor` on. */
  #edgesInto(
    access: number,
    isPending: boolean,
    { floor, rule, visit, visitedUpTo }: VisibilitySearch,
  ): void {
    const { part } = this.#constraints;
    const { accessCount, keys, owners, versions } = part;
    const [to, key, version] = [owners[access], keys[access], versions[access]] as Triple;
    const chain = this.#chainOf(access);
    const isWrite = version === access;
    if (!rule.edges.includes(isWrite ? "ww" : "wr")) return;
    const place = isWrite && isPending ? chain.length : (this.#places[version] as number);
    const newest = isWrite ? place - 1 : place;
    // A write follows all earlier versions, and a list shows them all. A register shows only one.
    const showsAll = isWrite || part.history.kind === "list-append";
    const visited = showsAll ? (visitedUpTo.get(key) ?? 0) : newest - 1;
    if (showsAll && newest > visited) visitedUpTo.set(key, newest);
    for (let at = newest; at > visited; at--) {
      const earlier = chain[at] as number;
      if (earlier >= accessCount || this.#positionOf(earlier) < floor) break;
      const from = owners[earlier] as number;
      if (isWrite) visit(this.#step(from, to, detailOf(WW, access), earlier, access));
      else visit({ from, to, detail: detailOf(WR, access), assumes: null });
    }
    if (!isWrite || !rule.edges.includes("rw")) return;
    const replaced = chain[newest] as number;
    forEachReader(part, replaced, (read) => {
      const [from, position] = [owners[read] as number, this.#positionOf(read)];
      const isBetween = position >= floor && position < this.#positionOf(access);
      if (isBetween && this.#constraints.readsLatest(from))
        visit(this.#step(from, to, detailOf(RW, read), replaced, access));
    });
  }

  #step(from: number, to: number, detail: number, first: number, second: number): Step {
    const isKnown = isKnownOrder(this.#constraints.part, first, second);
    return { from, to, detail, assumes: isKnown ? null : [first, second] };
  }

  #chainOf(access: number): number[] {
    return this.#chains[this.#constraints.part.keys[access] as number] as number[];
  }

  /** The position at which the transaction of an access commits. */
  #positionOf(access: number): number {
    const owner = this.#constraints.part.owners[access] as number;
    return this.#order.positions[this.#constraints.commitOf(owner)] as number;
  }
}

type Triple = [number, number, number];

interface VisibilitySearch {
  readonly rule: Visibility;
  readonly floor: number;
  /** By key: all its versions up to this place have been visited. */
  readonly visitedUpTo: Map<number, number>;
  visit(step: Step): void;
}
