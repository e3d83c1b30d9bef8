import { type Dependency, UNORDERED } from "../complete/dependencies.ts";
import type { CycleRule, Rule } from "../complete/rules.ts";
import { isTime, PROCESS, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import { isOmission, NO_WRITE, OK } from "../input/transaction-history.ts";
import { forEachReader, isOpenRead, NONE, type Part } from "./part.ts";

/** Receives an edge between two vertices. Its detail comes from {@link detailOf}. */
export type AddEdge = (from: number, to: number, detail: number) => void;

/** An edge of a cycle. `assumes` are the two versions whose order it depends on. */
export interface Step {
  readonly from: number;
  readonly to: number;
  readonly detail: number;
  readonly assumes: readonly [first: number, second: number] | null;
}

/** The detail of the edge from a transaction's snapshot to its commit. */
const WITHIN = -1;

/** Packs the kind of an edge with its access: the read (wr, rw) or the later write (ww). */
export function detailOf(kind: number, access = 0): number {
  return 8 * access + kind;
}

/**
 * What a rule demands of the order of a part's transactions, as edges. Under snapshot isolation and prefix, a transaction has
 * two vertices, its snapshot and its commit; otherwise one. The remaining vertices are instants, which keep the number of
 * real-time edges linear.
 */
export class Constraints {
  readonly part: Part;
  readonly rule: Rule;
  /** The first instant. */
  readonly transactionVertices: number;
  /** Whether the order must follow real time. */
  readonly hasRealTime: boolean;
  readonly #cycles: CycleRule["cycles"] | null;
  /** 1 if a transaction has two vertices, else 0. */
  readonly #split: number;

  constructor(part: Part, rule: Rule) {
    this.part = part;
    this.rule = rule;
    this.hasRealTime =
      "time" in rule && rule.time === "realtime" && part.history.source.facts.hasRealTime;
    this.#cycles = "cycles" in rule ? rule.cycles : null;
    this.#split = this.#cycles === "snapshot" || this.#cycles === "prefix" ? 1 : 0;
    this.transactionVertices = part.transactions.length << this.#split;
  }

  snapshotOf(transaction: number): number {
    return transaction << this.#split;
  }

  commitOf(transaction: number): number {
    return (transaction << this.#split) + this.#split;
  }

  transactionOf(vertex: number): number {
    return vertex >> this.#split;
  }

  /** Whether each read of this transaction must return the latest write before its snapshot. */
  readsLatest(transaction: number): boolean {
    if (this.#cycles !== "updates") return this.#cycles !== null && this.#cycles !== "dependencies";
    const { starts, versions } = this.part;
    for (let at = starts[transaction] as number; at < (starts[transaction + 1] as number); at++)
      if (versions[at] === at) return true;
    return false;
  }

  /** Whether an open read must fit the latest version before its snapshot, and not just any earlier one. */
  seesLatest(read: number): boolean {
    const { history, ops, owners } = this.part;
    if (this.rule.allowsPhantoms && isOmission(history, ops[read] as number)) return false;
    return this.readsLatest(owners[read] as number);
  }

  /** Adds the edges that hold if `first` is an earlier version than `second`. One of the two may be an open read. */
  order(first: number, second: number, add: AddEdge): void {
    const { part } = this;
    if (isOpenRead(part, Math.max(first, second))) {
      const [from, to] = [part.owners[first] as number, part.owners[second] as number];
      if (first < second) add(this.commitOf(from), this.snapshotOf(to), detailOf(WR, second));
      else if (this.seesLatest(first))
        add(this.snapshotOf(from), this.commitOf(to), detailOf(RW, first));
      return;
    }
    if (first < part.accessCount) this.#overwrite(first, second, add);
    this.#misses(first, second, add);
  }

  /** Adds the edges that hold in every order of the writes, and returns the number of vertices. */
  known(add: AddEdge): number {
    const { accessCount, keyCount, keys, owners, ranks, replaced, transactions, versions } =
      this.part;
    if (this.#split === 1)
      for (let each = 0; each < transactions.length; each++) add(2 * each, 2 * each + 1, WITHIN);
    const ordered: number[] = [];
    const isReplaced = new Uint8Array(accessCount + keyCount);
    versions.forEach((version, access) => {
      const earlier = replaced[access] as number;
      if (version !== access && version < accessCount) {
        const [writer, reader] = [owners[version] as number, owners[access] as number];
        add(this.commitOf(writer), this.snapshotOf(reader), detailOf(WR, access));
      } else if (ranks[access] !== UNORDERED) ordered.push(access);
      else if (earlier !== NONE && isReplaced[earlier] === 0) {
        // One overwriter is enough to start with, and all of them could need quadratically many edges.
        isReplaced[earlier] = 1;
        this.#misses(earlier, access, add);
      }
    });
    const last = Int32Array.from({ length: keyCount }, (_, key) => accessCount + key);
    for (const write of ordered.sort((a, b) => (ranks[a] as number) - (ranks[b] as number))) {
      this.order(last[keys[write] as number] as number, write, add);
      last[keys[write] as number] = write;
    }
    versions.forEach((version, access) => {
      const earlier = last[keys[access] as number] as number;
      if (version === access && ranks[access] === UNORDERED && earlier < accessCount)
        this.#overwrite(earlier, access, add);
    });
    const time = "cycles" in this.rule ? this.rule.time : undefined;
    if (time !== undefined) this.#processOrder(add);
    return this.hasRealTime ? this.#realTime(add) : this.transactionVertices;
  }

  /** A cycle in terms of the history. Time is transitive, so consecutive time edges of one kind become one. */
  dependenciesOf(cycle: readonly Step[]): readonly Dependency[] {
    const { ops, owners, transactions } = this.part;
    const transactionAt = (vertex: number) => transactions[this.transactionOf(vertex)] as number;
    const writerOf = (version: number) => transactions[owners[version] as number] as number;
    const steps = cycle.filter(({ detail }) => detail !== WITHIN);
    const begin = steps.findIndex(({ detail }) => !isTime(detail & 7));
    const edges: Dependency[] = [];
    for (const { assumes, detail, from, to } of [...steps.slice(begin), ...steps.slice(0, begin)]) {
      const kind = detail & 7;
      const before = isTime(kind) && edges.at(-1)?.kind === kind ? edges.pop() : undefined;
      edges.push({
        from: before?.from ?? transactionAt(from),
        to: transactionAt(to),
        kind,
        op: isTime(kind) ? NO_WRITE : (ops[detail >> 3] as number),
        ...(!isTime(kind) && isOpenRead(this.part, detail >> 3) && { isOpen: true }),
        ...(assumes !== null && { assumes: [writerOf(assumes[0]), writerOf(assumes[1])] }),
      });
    }
    return edges;
  }

  #overwrite(first: number, second: number, add: AddEdge): void {
    const { owners } = this.part;
    const later = owners[second] as number;
    // Under prefix, writers need not see each other.
    const to = this.#cycles === "prefix" ? this.commitOf(later) : this.snapshotOf(later);
    add(this.commitOf(owners[first] as number), to, detailOf(WW, second));
  }

  #misses(first: number, second: number, add: AddEdge): void {
    const { owners } = this.part;
    const writer = owners[second] as number;
    forEachReader(this.part, first, (read) => {
      const reader = owners[read] as number;
      if (reader !== writer && this.readsLatest(reader))
        add(this.snapshotOf(reader), this.commitOf(writer), detailOf(RW, read));
    });
  }

  #processOrder(add: AddEdge): void {
    const { outcomes, processes } = this.part.history;
    const lastOf = new Map<number, number>();
    this.part.transactions.forEach((number, each) => {
      const last = lastOf.get(processes[number] as number);
      if (last !== undefined) add(this.commitOf(last), this.snapshotOf(each), detailOf(PROCESS));
      if (outcomes[number] === OK) lastOf.set(processes[number] as number, each);
    });
  }

  /** Each run of completions is followed by an instant, which precedes the next instant and the invocations in between. */
  #realTime(add: AddEdge): number {
    const { history, transactions } = this.part;
    const ends = transactions.map((each) => history.completedAt[each] as number);
    const end = (each: number) => ends[each] as number;
    const ended = ends.map((_, each) => each).filter((each) => end(each) < Infinity);
    ended.sort((a, b) => end(a) - end(b));
    const detail = detailOf(REALTIME);
    let instant = this.transactionVertices - 1;
    let next = 0;
    transactions.forEach((number, each) => {
      const hasEnded = () =>
        next < ended.length && end(ended[next] as number) < (history.invokedAt[number] as number);
      if (hasEnded() && ++instant > this.transactionVertices) add(instant - 1, instant, detail);
      while (hasEnded()) add(this.commitOf(ended[next++] as number), instant, detail);
      if (next > 0) add(instant, this.snapshotOf(each), detail);
    });
    return instant + 1;
  }
}
