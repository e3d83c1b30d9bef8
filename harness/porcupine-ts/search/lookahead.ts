import type { Model } from "../model.ts";
import type { Operation } from "../operation.ts";
import type { Placement } from "./placement.ts";
import type { Layout } from "./window.ts";

/** The number of upcoming reads to examine. The first one usually reveals a dead end. */
const MOST_READS = 4;

/** Maximum number of (read, overwriting operation) pairs to precompute. Above it, lookahead is disabled. */
const MOST_PAIRS = 20_000_000;

export interface Lookahead<State> {
  /** The latest return position of a read that revealed a dead end. */
  readonly horizon: number;
  isDeadEnd(state: State): boolean;
}

/**
 * Detects dead ends from upcoming reads. For example, a string that starts with "ba" can never be read as "abc", unless
 * an operation that is not linearized yet first overwrites it with "", "a", "ab" or "abc".
 */
export class ReadLookahead<State, Input, Output> implements Lookahead<State> {
  horizon = -1;
  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];
  readonly #layout: Layout<Input>;
  readonly #placement: Placement;
  /** For each read, the overwriting operations that can lead to its output, with `~k` for pending class k. */
  readonly #bases: readonly (readonly number[])[] | null;

  constructor(
    model: Model<State, Input, Output>,
    operations: readonly Operation<Input, Output>[],
    layout: Layout<Input>,
    placement: Placement,
  ) {
    this.#model = model;
    this.#operations = operations;
    this.#layout = layout;
    this.#placement = placement;
    this.#bases = this.#findBases();
  }

  isDeadEnd(state: State): boolean {
    if (!this.#bases) return false;
    const { byReturn, returnAt, readOnly } = this.#layout;
    let reads = 0;
    for (let rank = this.#placement.rank; rank < byReturn.length && reads < MOST_READS; rank++) {
      const read = byReturn[rank] as number;
      if (!readOnly[read] || this.#placement.isPlaced(read)) continue;
      reads++;
      if (this.#leadsTo(state, read) || this.#bases[read]?.some((base) => this.#isLeft(base)))
        continue;
      this.horizon = Math.max(this.horizon, returnAt[read] as number);
      return true;
    }
    return false;
  }

  #isLeft(base: number): boolean {
    if (base >= 0) return !this.#placement.isPlaced(base);
    const count = this.#layout.pending[~base]?.operations.length ?? 0;
    return (this.#placement.spent[~base] as number) < count;
  }

  #leadsTo(state: State, read: number): boolean {
    const { input, output } = this.#operation(read);
    return this.#model.canLeadTo?.(state, input, output) ?? true;
  }

  #findBases(): readonly (readonly number[])[] | null {
    const { canLeadTo, overwrites, init } = this.#model;
    if (!canLeadTo || !overwrites) return null;
    const { members, readOnly, callAt, returnAt, pending } = this.#layout;
    const writers: { base: number; at: number; state: State }[] = [];
    const add = (base: number, at: number, input: Input, output: Output | undefined) => {
      const state = overwrites(input) ? this.#model.step(init, input, output) : null;
      if (state !== null) writers.push({ base, at, state });
    };
    members.forEach((_, i) => {
      const { input, output } = this.#operation(i);
      add(i, callAt[i] as number, input, output);
    });
    pending.forEach(({ input, callAt: calls }, kind) => {
      add(~kind, calls[0] as number, input, undefined);
    });
    if (writers.length * members.length > MOST_PAIRS) return null;
    return Array.from(members, (_, read) => {
      if (!readOnly[read]) return [];
      const early = writers.filter(({ at }) => at < (returnAt[read] as number));
      return early.filter(({ state }) => this.#leadsTo(state, read)).map(({ base }) => base);
    });
  }

  #operation(operation: number): Operation<Input, Output> {
    return this.#operations[this.#layout.members[operation] as number] as Operation<Input, Output>;
  }
}
