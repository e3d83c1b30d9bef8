import type { NodeId } from "../../../../harness/core/ids.ts";
import type { QuorumNode } from "../quorum-node.ts";
import { type Hint, hintName } from "../storage.ts";
import type { Key, State, Values } from "../values.ts";

/** A write that is not durable yet. */
interface Pending {
  readonly version: number;
  readonly name: string;
  readonly make: () => void;
}

/** Tracks one node's in-memory state and everything that has been durable on it. */
export class NodeStateTracker {
  readonly node: NodeId;
  /** The in-memory state of the node's latest incarnation. */
  readonly current = new Map<Key, State>();
  /** The merge of all states that were ever durable on the node, including collected tombstones. */
  readonly kept = new Map<Key, State>();
  readonly hints = new Map<string, Hint>();
  readonly keptHints = new Map<string, Hint>();
  readonly #values: Values;
  #program: QuorumNode | null = null;
  #pending: Pending[] = [];

  constructor(node: NodeId, values: Values) {
    this.node = node;
    this.#values = values;
  }

  get program(): QuorumNode | null {
    return this.#program;
  }

  /**
   * Starts tracking a new incarnation. Its recovered state counts as durable only after the next sync, because a kill
   * leaves unsynced writes on the disk and startup can add more.
   */
  begin(program: QuorumNode): void {
    this.#program = program;
    this.#pending = [];
    this.current.clear();
    this.hints.clear();
    this.keptHints.clear();
    const { hints, states } = program.quorum.storage;
    for (const [key, state] of states) this.put(key, state);
    for (const hint of hints) this.putHint(hint);
  }

  put(key: Key, state: State | null): void {
    if (state === null) {
      this.current.delete(key);
      return;
    }
    this.current.set(key, state);
    this.#whenDurable(key, () => this.#keep(key, state));
  }

  putHint(hint: Omit<Hint, "state"> & { readonly state: State | null }): void {
    const { key, state, to } = hint;
    const name = hintName(to, key);
    if (state === null) {
      this.hints.delete(name);
      this.#whenDurable(name, () => this.keptHints.delete(name));
      return;
    }
    this.hints.set(name, { to, key, state });
    this.#whenDurable(name, () => this.keptHints.set(name, { to, key, state }));
  }

  /** Applies the pending writes that have become durable. */
  settle(): void {
    const durable = this.#program?.quorum.storage.writes.durableVersion ?? 0;
    let count = 0;
    while ((this.#pending[count]?.version ?? Number.POSITIVE_INFINITY) <= durable)
      this.#pending[count++]?.make();
    if (count > 0) this.#pending.splice(0, count);
  }

  /** Whether an unsynced write to `name` is pending, so that the disk can hold the old or the new value. */
  isOpen(name: string): boolean {
    return this.#pending.some((each) => each.name === name);
  }

  #whenDurable(name: string, make: () => void): void {
    const version = this.#program?.quorum.storage.writes.version ?? 0;
    this.#pending.push({ version, name, make });
    this.settle();
  }

  #keep(key: Key, state: State): void {
    const before = this.kept.get(key);
    this.kept.set(key, before === undefined ? state : this.#values.merge(before, state));
  }
}
